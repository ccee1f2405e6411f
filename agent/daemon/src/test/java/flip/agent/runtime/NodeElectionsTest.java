package flip.agent.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.config.value.Settings;
import flip.agent.control.file.ConfigReconciler;
import flip.agent.election.LineClient;
import flip.agent.script.ScriptResolver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Elections with a real node. */
@Timeout(60)
class NodeElectionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(SingleNodeFixture.BOUND_SECONDS);

    private final SingleNodeFixture one;

    NodeElectionsTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
    }

    @Test
    void aRequestedViewHasAHigherEpochAndTheSameFile() throws Exception {
        Settings settings = one.settings(1);
        try (ConfigReconciler reconciler = one.commandExecutor(settings).configReconciler()) {
            one.live(settings, running -> {
                await().atMost(TIMEOUT).until(() -> running.snapshot().view().isUp(settings.self()));
                NodeSnapshot before = running.snapshot();

                await().atMost(TIMEOUT).until(() -> {
                    reconciler.requestView(); // The elector repeats it, too.
                    return running.snapshot().clusterSpec().revision().summary().contains("elections");
                });

                NodeSnapshot after = running.snapshot();
                assertThat(after.view().epoch()).isGreaterThan(before.view().epoch());
                assertThat(after.clusterSpec().configuration().file())
                        .isEqualTo(before.clusterSpec().configuration().file());
            });
        }
    }

    @Test
    void aPingMakesNoStepUnlessTheClockHasJumped() throws Exception {
        AtomicLong sleptNanos = new AtomicLong();
        AgentClock clock =
                new AgentClock(System::nanoTime, () -> System.nanoTime() + sleptNanos.get(), Path.of("/dev/null"));
        one.live(one.settings(1), clock, new ScriptResolver(List.of()), running -> {
            try (LineClient client = new LineClient(one.electionSocket())) {
                await().atMost(TIMEOUT).until(() -> client.ping().contains("permit"));
                // The node's own timer may come in between.
                await().atMost(TIMEOUT).until(() -> {
                    String before = dump();
                    client.ping();
                    return dump().equals(before);
                });

                sleptNanos.set(Duration.ofHours(1).toNanos());
                client.ping();

                assertThat(dump()).contains("clock-jumped");
            }
        });
    }

    private String dump() throws IOException {
        ByteArrayOutputStream dump = new ByteArrayOutputStream();
        one.stepRecorder().write(dump, "1", "test");
        try (InputStream text = new GZIPInputStream(new ByteArrayInputStream(dump.toByteArray()))) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }
}
