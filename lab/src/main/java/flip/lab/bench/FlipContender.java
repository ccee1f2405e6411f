package flip.lab.bench;

import com.google.gson.JsonParser;
import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import flip.lab.measure.Contenders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** flip as a contender: a cluster with the settings that {@code flip init} writes. */
final class FlipContender implements Contender {
    static final String PROGRAM = "flip";

    /** Source of the third vote, beside the two servers that carry addresses. */
    enum ThirdVote {
        ARBITER,
        STORE,
        GATEWAY
    }

    private static final String THIRD_HOST = "flip2";

    private final Agents agents;
    private final String name;
    private final Timings timings;
    private final List<String> hosts;
    private final Optional<Path> witnessConf;
    private final Map<String, Daemon> running = new TreeMap<>();

    FlipContender(Laboratory lab, Timings timings) {
        this(lab, timings, name(timings), Repository.root(), true);
    }

    /** Runs the flip of any checkout, with its driver or with its scripts. */
    FlipContender(Laboratory lab, Timings timings, String name, Path checkout, boolean hasDriver) {
        this(lab, timings, name, checkout, hasDriver, ThirdVote.ARBITER);
    }

    FlipContender(Laboratory lab, Timings timings, String name, Path checkout, boolean hasDriver, ThirdVote third) {
        this(lab, timings, name, checkout, hasDriver, third, file -> {});
    }

    /** Lets {@code edit} make further changes to the configuration. */
    FlipContender(
            Laboratory lab,
            Timings timings,
            String name,
            Path checkout,
            boolean hasDriver,
            ThirdVote third,
            Consumer<ClusterFile> edit) {
        ClusterFile file = ClusterFile.documented(lab.hosts(), timings).policy("stop");
        if (third != ThirdVote.ARBITER) {
            file.json().getAsJsonObject("servers").remove(THIRD_HOST);
            String witness = third == ThirdVote.STORE
                    ? "{program: witness_dir}"
                    : "{gateway: '" + lab.host(THIRD_HOST).ip() + "', accept_two_owners: true}";
            file.json().add("witness", JsonParser.parseString(witness));
        }
        if (hasDriver) {
            file.driver("ip_driver").system(ClusterFile.SYSTEM).addProperty("kernel_lease", true);
        }
        edit.accept(file);
        this.agents = Agents.ofCheckout(checkout, lab, file);
        this.name = name;
        this.timings = timings;
        this.hosts = file.serverIds();
        this.witnessConf = third == ThirdVote.STORE ? Optional.of(makeStore(agents.folder())) : Optional.empty();
    }

    /** Returns the file that names the new store. */
    static Path makeStore(Path folder) {
        try {
            Path claims = Files.createDirectory(folder.resolve("claims"));
            return Files.writeString(Files.createTempFile(folder, "witness", ".conf"), "directory=" + claims + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reason why it cannot be measured here; empty if it can. */
    static Optional<String> whyNot() {
        return Files.isExecutable(Repository.launcher())
                ? Optional.empty()
                : Optional.of("there is no bin/flip to start");
    }

    static String name(Timings timings) {
        return PROGRAM + " " + timings;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> hosts() {
        return Stream.of(OWNER, SUCCESSOR, THIRD_HOST).filter(hosts::contains).toList();
    }

    @Override
    public Duration period() {
        return timings.gossipInterval();
    }

    @Override
    public Duration limit() {
        return Duration.ofSeconds(30);
    }

    @Override
    public Daemon start(String host) {
        Daemon daemon = witnessConf
                .map(it -> agents.startAfter(host, "export WITNESS_CONF=" + it))
                .orElseGet(() -> agents.start(host));
        running.put(host, daemon);
        return daemon;
    }

    @Override
    public Daemon running(String host) {
        return Contenders.running(running, host);
    }

    @Override
    public Footprint footprint(String host) {
        return Contenders.withChildren(running(host));
    }

    @Override
    public String diagnostics() {
        return Contenders.diagnostics(running);
    }

    @Override
    public void close() {
        Contenders.stopAll(running);
        agents.close();
    }

    /** Drains a server, and waits until its data have moved. */
    void drain(String host) {
        Command.run(
                Repository.launcher().toString(),
                "drain",
                host,
                "-s",
                agents.socket(host).toString());
    }
}
