package flip.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import flip.systems.RunOutcome;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reports on their way to a running node, as its dump shows them. */
class InboxTest {
    private static final String NAME = "watched";

    private final OneNode one;

    InboxTest(@TempDir Path folder) {
        one = new OneNode(folder);
    }

    static List<Event> reports() {
        return List.of(
                new Event.Lost(NAME, "1", "gone"),
                new Event.Failed(NAME, "1", "ended"),
                new Event.Found(NAME, "1"),
                new Event.Contested(NAME, "1", "rival"),
                new Event.Checked(NAME, Fitness.FIT, ""));
    }

    @ParameterizedTest
    @MethodSource("reports")
    void aThousandReportsCostFewSteps(Event report) throws Exception {
        List<String> steps = stepsOf(Collections.nCopies(1000, report));

        assertThat(steps.size()).as("steps; other events may come in between").isLessThan(10);
        assertThat(String.join(" ", steps).split(" ", -1)).filteredOn(NAME::equals).hasSize(1000);
    }

    @Test
    void reportsKeepTheirPlaceAmongOtherEvents() throws Exception {
        List<Event> events =
                List.of(
                        new Event.Found(NAME, "1"),
                        new Event.DriverEnded(NAME),
                        new Event.Found(NAME, "2"));

        assertThat(stepsOf(events))
                .containsExactly(
                        "reported 1 found watched 1",
                        "driver-ended watched",
                        "reported 1 found watched 2");
    }

    @Test
    void endedRunsAndReportsShareOneStepAndTheRunsGoFirst() {
        EmbeddedChannel channel = new EmbeddedChannel();
        List<Event> told = new ArrayList<>();
        CompletableFuture<Inbox> inbox = new CompletableFuture<>();
        EndedRuns runs =
                new EndedRuns(
                        channel.eventLoop(),
                        ended -> told.add(inbox.join().withReports(new Event.RunsEnded(ended))));
        inbox.complete(new Inbox(channel.eventLoop(), runs, told::add));
        RunOutcome done = new RunOutcome.Succeeded(Duration.ZERO);
        Event.Checked unfit = new Event.Checked(NAME, Fitness.UNFIT, "refused");

        inbox.join().add(unfit);
        runs.ended(1, done);
        inbox.join().passReports();

        assertThat(told)
                .containsExactly(
                        new Event.Reported(ImmutableList.of(new Event.RunsEnded(1, done), unfit)));
    }

    /** Tells the events while the event loop is busy. Returns their steps, without the times. */
    private List<String> stepsOf(List<Event> events) throws Exception {
        one.live(
                one.settings(1),
                running -> {
                    NodeLoop loop = running.node();
                    CompletableFuture<Boolean> done = new CompletableFuture<>();
                    loop.execute(
                            () -> {
                                events.forEach(loop::tell);
                                loop.execute(
                                        () -> done.complete(loop.happened(new Event.Ticked())));
                            });
                    assertThat(done.get(OneNode.BOUND_SECONDS, TimeUnit.SECONDS)).isTrue();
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
