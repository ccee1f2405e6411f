package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.agent.driver.ResidentProgram.Directive;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A driver that holds the datum "a" loses its process. */
class FallbackReleaseTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final long now = System.nanoTime();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final FallbackRelease fallback = new FallbackRelease(background::add, Runnable::run);
    private final Driver driver = new Driver("fake", LONG, fallback);
    private final List<String> sent = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final List<String> cleaned = new ArrayList<>();
    private Cleanup cleanup = Optional::of;

    @BeforeEach
    void acquire() {
        fallback.use(Optional.of(runs -> {
            runs.forEach(run -> cleaned.add(run.datum()));
            return cleanup.release(runs);
        }));
        driver.renew("ip", now + LONG.toNanos(), now);
        startProcess();
        request(Verb.ALIVE, "a");
        answerLast();
        outcomes.clear();
    }

    @Test
    void allThatMayBeHeldGoesBeforeTheNodeAsks() {
        request(Verb.ALIVE, "released");
        request(Verb.DOWN, "released");
        answerLast();
        request(Verb.ALIVE, "unanswered");
        endProcess();

        runCleanup();
        request(Verb.DOWN, "a");

        assertThat(cleaned).containsExactly("a", "unanswered");
        assertThat(outcomes).endsWith("a Succeeded");
    }

    @Test
    void pendingAndLaterDownsSucceedAlthoughNoProcessStarts() {
        request(Verb.DOWN, "a");
        endProcess();
        request(Verb.DOWN, "swept");
        endProcess();
        assertThat(outcomes).isEmpty();

        runCleanup();
        runCleanup();

        assertThat(outcomes).containsExactly("a Succeeded", "swept Succeeded");
    }

    @Test
    void eachReleaseBeginsAtTheEndOfTheOutput() {
        endProcess();
        runCleanup();
        startProcess();
        request(Verb.ALIVE, "a");

        driver.onOutputClosed();
        step();
        runCleanup();

        assertThat(cleaned).containsExactly("a", "a");
    }

    @Test
    void aDownWaitsForTheLock() {
        cleanup = runs -> Optional.empty();
        endProcess();
        request(Verb.DOWN, "a");
        runCleanup();
        assertThat(outcomes).isEmpty();

        cleanup = Optional::of;
        runCleanup();

        assertThat(outcomes).containsExactly("a Succeeded");
    }

    @Test
    void aFailedCleanupLeavesTheDownToTheNextProcess() {
        cleanup = runs -> {
            throw new IOException("no library");
        };
        endProcess();
        request(Verb.DOWN, "a");

        runCleanup();
        startProcess();

        assertThat(outcomes).isEmpty();
        assertThat(sent).last().asString().contains("down ip a");
    }

    @Test
    void aLateCleanupHoldsBackTheNextAliveAndDoesNotCountForIt() {
        endProcess();
        sent.clear();
        startProcess();
        request(Verb.ALIVE, "a");
        assertThat(sent).noneMatch(line -> line.contains("alive"));

        runCleanup();
        answerLast();
        outcomes.clear();
        endProcess();
        request(Verb.DOWN, "a");
        assertThat(outcomes).isEmpty();

        runCleanup();
        assertThat(cleaned).containsExactly("a", "a");
    }

    private void startProcess() {
        driver.onHello("", now);
        step();
        answerLast();
    }

    private void endProcess() {
        driver.onExit("killed");
        step();
    }

    private void runCleanup() {
        background.remove().run();
        step();
    }

    private void request(Verb verb, String datum) {
        Run run = new Run(
                1,
                "ip",
                datum,
                verb,
                new ResourceAgent.Driver("fake"),
                "{}",
                ImmutableSortedMap.of(),
                LONG,
                LONG,
                Supervision.NONE);
        driver.run(run, outcome -> outcomes.add(datum + " " + outcome.getClass().getSimpleName()), lost -> {}, now);
        step();
    }

    private void answerLast() {
        driver.onMessage(DriverMessage.of(sent.get(sent.size() - 1).replaceFirst(" .*", " ok 1")), now);
        step();
    }

    private void step() {
        for (Directive directive : driver.due(now, "")) {
            if (directive instanceof Directive.Send send) {
                sent.add(send.line());
            }
        }
    }
}
