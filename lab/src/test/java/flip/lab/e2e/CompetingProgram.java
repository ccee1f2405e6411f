package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One of the programs of {@link ElectionChaosTest}, across its restarts. */
final class CompetingProgram {
    /** How the program takes part in the election. */
    enum Kind {
        JAVA,
        NODE,
        COMMAND
    }

    /** Exit code of {@code flip elect} after the end of its permit. */
    private static final int DEPOSED = 75;

    private final ElectionCluster cluster;
    private final Kind kind;
    private final Host host;
    private final List<String> command;
    private Daemon process;
    private boolean endExpected;

    /** Starts the program. A host can have one of each kind. */
    CompetingProgram(
            ElectionCluster cluster,
            Kind kind,
            Host host,
            int ttlSeconds,
            LeaderJournal journal,
            PostgresServer database) {
        this.cluster = cluster;
        this.kind = kind;
        this.host = host;
        command = new ArrayList<>(launcher(ttlSeconds));
        command.addAll(
                List.of(id(), journal.file().toString(), pauseRequest().toString(), Integer.toString(ttlSeconds)));
        command.addAll(database.psql());
        process = cluster.run(host, command);
    }

    String id() {
        return kind + "-" + host;
    }

    Kind kind() {
        return kind;
    }

    Host host() {
        return host;
    }

    /** File that makes the program stop itself between its next check and the write. */
    Path pauseRequest() {
        return cluster.agents().folder().resolve(id() + ".pause");
    }

    void signal(int signal) {
        endExpected |= signal == Daemon.TERM || signal == Netns.KILL;
        if (process.isRunning()) {
            process.signal(signal);
        }
    }

    /** Restarts the program if it has ended, as a service manager would. Fails if it crashed. */
    void supervise() {
        if (process.isRunning()) {
            return;
        }
        if (!endExpected) {
            assertThat(process.exitCode())
                    .as("exit code of %s: %s", id(), process.lines())
                    .isEqualTo(DEPOSED);
        }
        endExpected = false;
        process = cluster.run(host, command);
    }

    private List<String> launcher(int ttlSeconds) {
        String script = Repository.root().resolve("lab/src/test/js/writer.js").toString();
        return switch (kind) {
            case JAVA ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-Xmx32m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ElectionWriter.class.getName());
            case NODE -> List.of("node", script);
            case COMMAND ->
                List.of(
                        Repository.launcher().toString(),
                        "elect",
                        "/db",
                        "--id",
                        id(),
                        "--ttl",
                        ttlSeconds + "s",
                        "--",
                        "node",
                        script);
        };
    }
}
