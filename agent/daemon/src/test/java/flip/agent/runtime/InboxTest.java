package flip.agent.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reports on their way to the node. */
class InboxTest {
    private static final String NAME = "watched";

    private static final Event.Lost LOST = new Event.Lost(NAME, "1", Step.DRIVER, "gone");
    private static final Event.Checked UNFIT = new Event.Checked(NAME, Fitness.UNFIT, "refused");

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Event> told = new ArrayList<>();
    private final Inbox inbox = new Inbox(channel.eventLoop(), Runnable::run, told::add);
    private final SingleNodeFixture one;

    InboxTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
    }

    static List<Event> reports() {
        return List.of(
                LOST,
                new Event.Failed(NAME, "1", Step.SCRIPTS, "ended"),
                new Event.Found(NAME, "1"),
                new Event.Contested(NAME, "1", "rival"),
                new Event.Checked(NAME, Fitness.FIT, ""));
    }

    @ParameterizedTest
    @MethodSource("reports")
    void aThousandReportsCostFewSteps(Event report) throws Exception {
        List<String> steps = stepsOf(Collections.nCopies(1000, report));

        assertThat(steps.size()).as("steps; other events may come in between").isLessThan(10);
        assertThat(String.join(" ", steps).split(" ", -1))
                .filteredOn(NAME::equals)
                .hasSize(1000);
    }

    @Test
    void reportsKeepTheirPlaceAmongOtherEvents() throws Exception {
        List<Event> events =
                List.of(new Event.Found(NAME, "1"), new Event.DriverEnded(NAME), new Event.Found(NAME, "2"));

        // The host monitor may add a report of its own to a batch.
        assertThat(stepsOf(events))
                .satisfiesExactly(
                        it -> assertThat(it).contains("found watched 1"),
                        it -> assertThat(it).isEqualTo("driver-ended watched"),
                        it -> assertThat(it).contains("found watched 2"));
    }

    @Test
    void aTimerComesBetweenTwoBatches() {
        List<String> order = new ArrayList<>();
        EventLoop loop = channel.eventLoop();
        Inbox slow = new Inbox(loop, Runnable::run, event -> {
            order.add("batch of " + ((Event.Reported) event).reports().size());
            Future<?> _ = loop.schedule(() -> order.add("timer"), 0, TimeUnit.SECONDS);
        });

        whileBusy(() -> Collections.nCopies(300, LOST).forEach(slow::add));

        assertThat(order).containsExactly("batch of 256", "timer", "batch of 44", "timer");
    }

    @Test
    void aFloodMakesTheBatchGrowAndNotTheQueue() {
        whileBusy(() -> Collections.nCopies(20_000, LOST).forEach(inbox::add));

        assertThat(((Event.Reported) told.get(0)).reports()).hasSize(20_000 - 16_384);
    }

    /** The node ignores a loss until it knows that the datum's {@code alive} has ended. */
    @Test
    void aLossFollowsTheEndOfItsRunAndAFailedCheckGoesFirst() {
        Event.RunEnded end = new Event.RunEnded(1, new RunOutcome.Succeeded(Duration.ZERO));

        whileBusy(() -> List.of(end, LOST, UNFIT).forEach(inbox::add));

        assertThat(told).containsExactly(new Event.Reported(ImmutableList.of(UNFIT, end, LOST)));
    }

    @Test
    void aPacketWaitsForAllChecksButForNoOtherReport() {
        List<Event.Report> checks = Collections.nCopies(1000, UNFIT);

        whileBusy(() -> {
            inbox.add(LOST);
            checks.forEach(inbox::add);
            channel.eventLoop().execute(inbox::passChecks);
        });

        assertThat(told)
                .containsExactly(
                        new Event.Reported(ImmutableList.copyOf(checks)), new Event.Reported(ImmutableList.of(LOST)));
    }

    @Test
    void aQuestionOfTheElectionsWaitsForTheEndOfADriver() {
        Event ended = new Event.DriverEnded(NAME);
        List<Event> seen = new ArrayList<>();

        whileBusy(() -> {
            Collections.nCopies(300, LOST).forEach(inbox::add);
            inbox.add(ended);
            channel.eventLoop().execute(() -> inbox.afterDriverEnds(() -> seen.addAll(told)));
        });

        assertThat(seen).containsOnlyOnce(ended);
    }

    /** Runs a task on the event loop, and then all that follows from it. */
    private void whileBusy(Runnable task) {
        channel.freezeTime();
        channel.eventLoop().execute(task);
        channel.runPendingTasks();
    }

    /** Tells the events while the event loop is busy. Returns their steps, without the times. */
    private List<String> stepsOf(List<Event> events) throws Exception {
        one.live(one.settings(1), running -> {
            NodeLoop loop = running.loop();
            loop.execute(() -> {
                events.forEach(loop::submit);
                loop.submit(new Event.Leave());
            });
            running.nodeExit().get(SingleNodeFixture.BOUND_SECONDS, TimeUnit.SECONDS);
        });
        ByteArrayOutputStream dump = new ByteArrayOutputStream();
        one.stepRecorder().write(dump, "1", "test");
        try (InputStream text = new GZIPInputStream(new ByteArrayInputStream(dump.toByteArray()))) {
            return new String(text.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.contains(NAME))
                    .map(line -> line.substring(line.indexOf(' ') + 1))
                    .toList();
        }
    }
}
