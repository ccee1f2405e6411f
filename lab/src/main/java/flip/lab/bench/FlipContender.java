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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** flip as a contender: a cluster of three with the settings that {@code flip init} writes. */
final class FlipContender implements Contender {
    static final String PROGRAM = "flip";

    private static final Pattern SUSPICION = Pattern.compile("is suspected:");
    private static final Pattern ALARM = Pattern.compile("(is voted down|(?<!it )has left)$");

    private final Agents agents;
    private final String name;
    private final Timings timings;
    private final Map<String, Daemon> running = new TreeMap<>();

    FlipContender(Laboratory lab, Timings timings) {
        this(lab, timings, name(timings), Repository.root(), true);
    }

    /** Runs the flip of any checkout, with its driver or with its scripts. */
    FlipContender(Laboratory lab, Timings timings, String name, Path checkout, boolean hasDriver) {
        ClusterFile file = ClusterFile.documented(lab.hosts(), timings).policy("stop");
        if (hasDriver) {
            file.driver("ip_driver").system(ClusterFile.SYSTEM).addProperty("kernel_lease", true);
        }
        file.json()
                .add(
                        "admin",
                        JsonParser.parseString(
                                "{\"http\": {\"ip\": \"127.0.0.1\", \"port\": " + MonitoringLoad.PORT + "}}"));
        this.agents = Agents.ofCheckout(checkout, lab, file);
        this.name = name;
        this.timings = timings;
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
        return List.of(OWNER, SUCCESSOR, "flip2");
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
        Daemon daemon = agents.start(host);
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
    public long suspicions() {
        return Contenders.count(running, SUSPICION);
    }

    @Override
    public long alarms() {
        return Contenders.count(running, ALARM);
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
