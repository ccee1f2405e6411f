package flip.lab.bench;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.WebDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Times what users call on one server of a running cluster: the commands, the metrics and the web UI. */
final class InterfaceTimes {
    private static final String URL = "http://127.0.0.1:" + PoolAgents.HTTP_PORT + "/";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Resolves, in the frame that first shows an address, to the milliseconds since the page was requested. */
    private static final String FIRST_PAINT = """
            return new Promise(resolve => (function look() {
              document.body.innerText.includes('192.168.') ? resolve(performance.now()) : requestAnimationFrame(look);
            })())""";

    private final AddressPool pool;
    private final PoolAgents flip;
    private final Host host;
    private final BiConsumer<String, Duration> results;

    InterfaceTimes(AddressPool pool, PoolAgents flip, String server, BiConsumer<String, Duration> results) {
        this.pool = pool;
        this.flip = flip;
        this.host = pool.lab().host(server);
        this.results = results;
    }

    /** Times the commands that change the cluster, and leaves each server undrained. */
    void timeChanges() {
        int unused = pool.addresses().size();
        ClusterFile changed = flip.file();
        changed.json().remove("scripts_dir");
        changed.system(ClusterFile.SYSTEM).getAsJsonArray("data").add(AddressPool.address(unused));
        Path file = changed.write(
                flip.agents().folder().resolve("changed.json"),
                flip.agents().dataDir(host.name()),
                flip.agents().socket(host.name()));
        time("`flip apply`, with one more address", "apply", "--yes", file.toString());
        time("`flip data add`", "data", "add", AddressPool.address(unused + 1));
        timeDrain();
    }

    /** Times a drain of the first address's owner, and the undrain. */
    void timeDrain() {
        String owner = pool.ownerOf(pool.addresses().get(0));
        time("`flip drain`", "drain", owner);
        time("`flip undrain`", "undrain", owner);
    }

    /** Times the import of keepalived's files for the same addresses. */
    void timeImport() throws IOException {
        Path folder = flip.agents().folder();
        List<String> words = new ArrayList<>(List.of("import", "-o", folder + "/imported.json", "keepalived"));
        for (String server : pool.servers()) {
            Path file = folder.resolve(server + ".conf");
            words.add(Files.writeString(file, PoolKeepalived.configuration(pool, server))
                    .toString());
        }
        pool.servers().forEach(it -> words.add(it + "=" + pool.lab().host(it).ip()));
        if (pool.servers().size() == 2) {
            words.add("--arbiter=arbiter=" + pool.lab().hosts().client().ip());
        }
        time("`flip import`", words.toArray(String[]::new));
    }

    /** Times everything that only reads. */
    void timeReads() {
        for (String command : List.of("status", "plan", "why", "events")) {
            time("`flip " + command + "`", command);
        }
        String seconds = host.namespace()
                .run("curl", "-sf", "--noproxy", "*", "-o", "/dev/null", "-w", "%{time_total}", URL + "metrics");
        results.accept("`/metrics`", Duration.ofNanos((long) (Double.parseDouble(seconds) * 1e9)));
        try (WebDriver browser = new WebDriver(host, flip.agents().folder())) {
            browser.open(URL);
            results.accept(
                    "first paint of the web UI",
                    Duration.ofMillis(browser.run(FIRST_PAINT).getAsLong()));
        }
    }

    private void time(String measure, String... arguments) {
        Stream<String> launch = Stream.of(
                "env",
                "FLIP_SOCKET=" + flip.agents().socket(host.name()),
                Repository.launcher().toString());
        List<String> words = host.namespace()
                .inside(Stream.concat(launch, Stream.of(arguments)).toList());
        long started = System.nanoTime();
        Command.Result result = Command.attempt("", TIMEOUT, words.toArray(String[]::new));
        Duration took = Duration.ofNanos(System.nanoTime() - started);
        // After the crash the cluster is degraded, which is the exit code 1 of flip status.
        boolean isVerdict = arguments[0].equals("status") && result.output().contains("degraded");
        if (result.exitCode() != 0 && !isVerdict) {
            throw new IllegalStateException(measure + " ended with " + result.exitCode() + "\n" + result.output());
        }
        results.accept(measure, took);
    }
}
