package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.NOBODY_HAS_ANY;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.BrokenInvariant;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.InvariantBreaker;
import flip.lab.e2e.fixture.LogPatterns;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.PromiseOnDisk;
import flip.membership.protocol.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** End of an agent that must not continue, and what becomes of the data that it held. */
@NeedsNamespaces
@Tag("extras")
class ExitCodeTest {
    private static final int HALTED = 2;
    private static final int BROKEN = 70;

    /** Much longer than flip1 takes to ask. */
    private static final Duration MATURE = Duration.ofSeconds(10);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aMachineHaltsWhenAnotherHasComeInUnderItsId() throws IOException {
        fixture.allUp(Timings.TOLERANT);
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        Path disk = fixture.agents().dataDir("flip1");
        Path old = disk.resolveSibling("old-disk");
        Files.move(disk, old);
        fixture.bootAndStart("flip1");
        fixture.awaitTable(ALL_UP);
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        Path other = disk.resolveSibling("other-disk");
        Files.move(disk, other);
        Files.move(old, disk);

        fixture.bootAndStart("flip1");

        Daemon agent = fixture.agents().agent("flip1");
        assertThat(agent.awaitEnd(TIMEOUT)).as("the agent ends").isTrue();
        assertThat(agent.exitCode()).isEqualTo(HALTED);
        assertThat(agent.lines(LogPatterns.HALTED))
                .as("lines of %s", agent.lines())
                .hasSize(1);
        assertThat(agent.lines()).noneMatch(line -> line.startsWith("\tat "));
        fixture.assertNothingMoves();
        fixture.awaitTable(FLIP_HAS_BOTH);

        Files.move(disk, old);
        Files.move(other, disk);
        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    /**
     * The lie is on the disk of an arbiter. That one is not mature yet, so it does not ask to be up meanwhile.
     * Whichever of the two first asks about flip, which is gone, reads the other view in the answer. Both agree to the
     * next view all the same.
     */
    @Test
    void aServerThatIsToldOfAnotherViewOfAnEpochSaysSoAndGoesOn() throws IOException {
        fixture.documented(Timings.TOLERANT).json().addProperty("mature", MATURE.toMillis());
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.crash("flip2");
        fixture.awaitStatus("flip1", status -> status.stateOf("flip2").equals("down"));
        fixture.crash("flip");
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));
        View chosen = promise("flip1").read().knownView();
        promise("flip2").know(withLongerGrants(chosen));

        fixture.bootAndStart("flip2");

        Daemon agent = fixture.agents().agent("flip1");
        fixture.awaitLogLine(LogPatterns.CONTRADICTED, "flip1", "flip2");
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, "flip1"));
        fixture.bootAndStart("flip");
        fixture.awaitTable(ALL_UP);
        assertThat(agent.isRunning()).isTrue();
        assertThat(dumps("flip1")).isEmpty();
    }

    @Test
    void aBrokenInvariantEndsTheProcessAndReleaseLowersWhatItHeld() throws IOException {
        fixture.allUp(Timings.TOLERANT, "freeze");
        fixture.crash("flip2");
        fixture.awaitStatus("flip1", status -> status.stateOf("flip2").equals("down"));
        fixture.crash("flip");
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));

        InvariantBreaker.breaks(
                fixture.agents().agent("flip1"), fixture.agents().folder());

        Daemon agent = fixture.agents().agent("flip1");
        assertThat(agent.awaitEnd(TIMEOUT)).as("the agent ends").isTrue();
        assertThat(agent.exitCode()).isEqualTo(BROKEN);
        assertThat(agent.lines(LogPatterns.INVARIANT_BROKEN)).isNotEmpty();
        assertThat(dumps("flip1")).singleElement().satisfies(ExitCodeTest::assertReplayed);
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));

        assertThat(fixture.agents().release("flip1")).isZero();
        fixture.awaitTable(NOBODY_HAS_ANY);

        fixture.bootAndStart("flip");
        fixture.bootAndStart("flip2");
        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    /** All that it did before, and why it stopped. */
    private static void assertReplayed(Path dump) {
        Command.Result replay = Command.attempt(
                "", TIMEOUT, Repository.root().resolve("bin/sim").toString(), "--replay-dump", dump.toString());
        assertThat(replay.output()).contains(BrokenInvariant.CAUSE, "flip2 down", "run Run[", "all calls are equal");
        assertThat(replay.exitCode()).isZero();
    }

    /** The same view, but for one fact. */
    private static View withLongerGrants(View view) {
        return new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding().plusMillis(1),
                view.quorum(),
                view.serverStates(),
                view.exclusions());
    }

    private PromiseOnDisk promise(String host) {
        return new PromiseOnDisk(fixture.agents().dataDir(host).resolve("promise"));
    }

    /** Dumps that a broken agent wrote of its last events. */
    private Stream<Path> dumps(String host) throws IOException {
        try (Stream<Path> files = Files.list(fixture.agents().dataDir(host))) {
            return files.filter(each -> each.getFileName().toString().startsWith("broken-")).toList().stream();
        }
    }
}
