package flip.agent.cli;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.disk.StateFile;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import flip.membership.wire.Wire;
import flip.systems.catalog.Document;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A host whose agent is gone: its state file, and a script that records what it released. */
final class StoppedAgentFixture {
    static final long EPOCH = 12;

    private static final long IDENTITY = 7;

    private final Path folder;

    StoppedAgentFixture(Path folder) throws IOException {
        this.folder = folder;
        Documented.script(folder, "ip_down", "echo \"$FLIP_SERVER $1 $2\" >> " + done());
    }

    /** Exit code and output of {@code flip release}. */
    record Ended(int code, List<String> out, String err) {}

    /** The record of the script. */
    Path done() {
        return folder.resolve("done");
    }

    Path data() {
        return folder.resolve("data");
    }

    Ended release(Path file, String... more) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Commands.run(
                arguments(file, more),
                (config, id) -> {
                    throw new AssertionError("nobody starts an agent here");
                },
                new PrintWriter(out),
                new PrintWriter(err));
        return new Ended(code, out.toString().lines().toList(), err.toString());
    }

    /** Releases as root, but without the right to ignore the permissions of files. */
    Ended releaseWithoutPrivileges(Path file, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "setpriv",
                "--inh-caps=-dac_override,-dac_read_search",
                "--bounding-set=-dac_override,-dac_read_search"));
        return inProcess(command, file, more);
    }

    /** Releases as a service manager does that keeps data_dir. */
    Ended releaseAsService(Path file, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "STATE_DIRECTORY=" + data()));
        return inProcess(command, file, more);
    }

    private Ended inProcess(List<String> command, Path file, String... more) throws Exception {
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments(file, more)));
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                throw new AssertionError("flip release hangs");
            }
        } finally {
            process.destroyForcibly();
        }
        return new Ended(process.exitValue(), Files.readAllLines(out), Files.readString(err));
    }

    private static String[] arguments(Path file, String... more) {
        List<String> all = new ArrayList<>(List.of("release", "-c", file.toString()));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    /** Writes a state file by which the addresses may be held on each of the interfaces. */
    void remember(String server, List<String> addresses, String... interfaces) throws IOException {
        String text = Document.filePart(agreed(Documented.in(folder)));
        ImmutableList.Builder<PossibleHoldings.Part> parts = ImmutableList.builder();
        for (String one : interfaces) {
            parts.add(new PossibleHoldings.Part(
                    text.replace("lo0", one).replace("\"192.168.0.1\"", "\"192.168.0.1\",\"192.168.0.9\""),
                    ImmutableSortedMap.of("ip", ImmutableSortedSet.copyOf(addresses))));
        }
        store(server, text, parts.build());
    }

    /** Writes a state file in which the cluster's part of a file is the active configuration. */
    void activate(Path file) throws IOException {
        store("flip1", Document.filePart(agreed(file)), ImmutableList.of());
    }

    private void store(String server, String text, ImmutableList<PossibleHoldings.Part> parts) throws IOException {
        PersistentState persistentState = new PersistentState(
                IDENTITY,
                1,
                1,
                knowing(server),
                Ballot.ZERO,
                Ballot.ZERO,
                View.NONE,
                text,
                "",
                new PossibleHoldings(false, parts),
                RecoveryOrder.NONE,
                WitnessState.INITIAL);
        try (StateFile file = StateFile.open(data())) {
            file.store(Wire.encodeState(persistentState));
        }
    }

    private static View knowing(String server) {
        return new View(
                1,
                1,
                EPOCH,
                new ConfigVersion(0, 1),
                Duration.ofSeconds(2),
                1,
                ImmutableSortedMap.of(
                        new ServerId(server),
                        new ServerState(new Incarnation(IDENTITY, 1), ServerState.State.UP, true)),
                ImmutableSortedSet.of());
    }

    private static String agreed(Path file) {
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Named("flip1"), false);
        return ((ReadResult.Accepted) readResult)
                .settings()
                .clusterSpec()
                .configuration()
                .text();
    }
}
