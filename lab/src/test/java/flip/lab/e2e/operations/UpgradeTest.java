package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.FlipJar;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.mutant.Mutant;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrade of a running cluster, server by server, and back. The later version adds something to each part that may
 * grow: headers, pings, kinds of messages, reasons of votes, views, and the state file. It also has another rule of
 * health: it ignores penalties.
 */
@NeedsNamespaces
class UpgradeTest {
    /**
     * While one voter restarts, each lease depends on both of the others, and the starting JVMs compete with them for
     * the processor. If either stalls for a whole lease, flip rightly releases every address. So these leases are twice
     * as long as those of {@link Timings#TOLERANT}.
     */
    private static final Timings TIMINGS =
            new Timings(Duration.ofMillis(250), Duration.ofSeconds(3), Duration.ofMillis(750));

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The steps so far, each with the time at which it began. */
    private final List<String> steps = new ArrayList<>();

    @Test
    void onlyAddressesOfTheRestartedServerMove() throws IOException {
        fixture.documented(TIMINGS).policy("stop").driver("ip_driver");
        upgradeAndGoBack();
    }

    @Test
    void theSameHoldsWithScripts() throws IOException {
        fixture.documented(TIMINGS).policy("stop");
        upgradeAndGoBack();
    }

    private void upgradeAndGoBack() throws IOException {
        Path now = Repository.root().resolve("agent/target/flip.jar");
        Path later = laterVersion(now, fixture.agents().folder());
        step("start all servers with " + FlipJar.version(now), () -> {
            fixture.agents().startAll();
            fixture.awaitAllUp();
        });
        long begun = System.nanoTime();

        for (Path jar : List.of(later, now)) {
            String version = FlipJar.version(jar);
            for (String server : List.of("flip2", "flip", "flip1")) {
                restart(server, jar);
                step(
                        "wait until all know that %s has %s, and find no problem".formatted(server, version),
                        () -> awaitVersion(server, version));
            }
        }

        step("look for an address on two servers", () -> fixture.assertNeverOnTwoSince(begun));
    }

    @Test
    @Tag("extras")
    void allVersionsObeyTheRuleOfHealthOfTheProposer() throws IOException {
        fixture.documented(TIMINGS)
                .policy("stop")
                .with("ip", "{'health': [{'interface': 'up0', 'penalty': 5, 'interval': '200 ms'}]}");
        Path later = laterVersion(
                Repository.root().resolve("agent/target/flip.jar"),
                fixture.agents().folder());
        for (String server : List.of("flip", "flip1")) {
            fixture.host(server)
                    .namespace()
                    .run("sh", "-c", "ip link add up0 up type veth peer name up1 && ip link set up1 up");
        }
        fixture.agents().startAll();
        fixture.awaitAllUp();
        long begun = System.nanoTime();
        // The first voter by id proposes.
        restart("flip", later);

        fixture.host("flip1").namespace().run("ip", "link", "set", "up1", "down");
        fixture.awaitProblem("flip2", "flip1 is deprioritized");
        fixture.assertNothingMovesFor(Duration.ofSeconds(2));
        fixture.awaitTable(ALL_UP);

        fixture.host("flip")
                .namespace()
                .run(
                        "nft",
                        "add table inet cut; add chain inet cut in { type filter hook input priority 0; policy drop; }");
        fixture.awaitStatus("flip2", status -> status.stateOf("flip").equals("down"));
        fixture.awaitAnswer(ClusterExtension.SECOND, "flip1");
        fixture.host("flip").namespace().run("nft", "delete table inet cut");

        // This version has proposed the return, and it counts the penalty.
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.assertNeverOnTwoSince(begun);
    }

    private void restart(String server, Path jar) throws IOException {
        long asked = System.nanoTime();
        int earlier = departures(server);
        step("stop " + server, () -> {
            Daemon before = fixture.agents().agent(server);
            before.signal(Daemon.TERM);
            assertThat(before.awaitEnd(TIMEOUT))
                    .as("the agent has ended within %s", TIMEOUT)
                    .isTrue();
        });
        step("start %s with %s".formatted(server, FlipJar.version(jar)), () -> {
            fixture.agents().startAfter(server, "export FLIP_JAR=" + jar);
            fixture.awaitAllUp();
        });

        step("check the restart of " + server, () -> {
            assertThat(departures(server))
                    .as(
                            "how often the others have logged that %s has left, which shows a handover and not a timeout",
                            server)
                    .isGreaterThan(earlier);
            assertThat(fixture.lab().timeline().since(asked))
                    .as("the moves during the restart, which may only concern the address of %s", server)
                    .noneMatch(change ->
                            !ALL_UP.getOrDefault(change.address(), server).equals(server));
        });
    }

    /** The same checks run for each server and version, so a stack trace alone does not tell where one has failed. */
    private void step(String name, Runnable action) {
        steps.add(Instant.now() + " " + name);
        try {
            action.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "The step \"%s\" has failed: %s\nSteps:\n%s"
                            .formatted(name, e.getMessage(), String.join("\n", steps)),
                    e);
        }
    }

    /** Waits until each server knows the version of this one, and finds no problem. */
    private void awaitVersion(String server, String version) {
        for (Host each : fixture.lab().hosts().servers()) {
            fixture.awaitStatus(
                    each.name(),
                    status -> status.versionOf(server).equals(version)
                            && status.problems().isEmpty());
        }
    }

    /** Number of lines that the other servers have logged on a graceful stop of this one. */
    private int departures(String server) {
        Pattern leaves = Pattern.compile(server + " has left the cluster$");
        return fixture.lab().hosts().others(fixture.host(server)).stream()
                .mapToInt(other ->
                        fixture.agents().agent(other.name()).lines(leaves).size())
                .sum();
    }

    private static Path laterVersion(Path jar, Path folder) throws IOException {
        Path classes = Files.createDirectory(folder.resolve("later"));
        String wire = "flip.membership.wire.";
        Mutant.of(wire + "HeaderCodec", "message.part(out);", "out.fixed(42); message.part(out);")
                .and(wire + "HeaderCodec", "| bits(header.flags())", "| bits(header.flags()) | 1 << 20")
                .and(
                        wire + "MessageCodec",
                        "void writeBody(WireWriter out, Message.Body body) {",
                        "void writeBody(WireWriter out, Message.Body body) {"
                                + " if (body instanceof Message.Ping) { out.fixed(42); }")
                .and(wire + "ChangeCodec", "REASONS.indexOf(opposed.reason())", "99")
                .and(
                        wire + "PersistentStateCodec",
                        "out.flag(!persistentState.recovery().isNone());",
                        "later(out, persistentState); out.fixed(42); }"
                                + " private static void later("
                                + "WireWriter out, PersistentState persistentState) {"
                                + " out.flag(!persistentState.recovery().isNone());")
                .and(
                        "flip.membership.Prober",
                        "void ping(Moment now, Member member, Effects effects) {",
                        "void ping(Moment now, Member member, Effects effects) {"
                                + " effects.send(member.id(), new Message.Unknown(99));")
                .and(
                        "flip.membership.ViewBuilder",
                        "base.extensions()",
                        "new ViewExtensions(1, ImmutableSortedMap.of(99L, ImmutableList.of((byte) base.epoch())))")
                .and(
                        "flip.systems.placement.PlacementRules",
                        "if (isSurelyBetter(first, owner))",
                        "if (isSurelyBetter(first, owner) && candidates.health(owner).penalty() == 0)")
                .compile(classes);
        Path later = FlipJar.copy(jar, folder.resolve("later.jar"), "1.99.0");
        try (FileSystem inside = FileSystems.newFileSystem(later);
                Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                Files.copy(
                        file, inside.getPath(classes.relativize(file).toString()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        makeClassArchive(jar, later);
        return later;
    }

    /** Without an archive, an agent's first takeover is so slow that a busy machine can cost it the lease. */
    private static void makeClassArchive(Path jar, Path later) throws IOException {
        Files.copy(jar.resolveSibling("flip.classlist"), later.resolveSibling("later.classlist"));
        Command.Result result = Command.attempt(
                "",
                Duration.ofMinutes(5),
                "env",
                "FLIP_ARCHIVE=now",
                "FLIP_JAR=" + later,
                Repository.launcher().toString(),
                "--version");
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
