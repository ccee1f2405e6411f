package flip.agent.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.script.ScriptResolver;
import flip.systems.event.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An alive that was requested under a lease, and whose start is then held up. */
class HeldUpAliveTest {
    private final Path folder;
    private final Path done;
    private final SingleNodeFixture one;
    private final AtomicLong sleptNanos = new AtomicLong();
    private final Queue<Thread> held = new ConcurrentLinkedQueue<>();
    private final CountDownLatch goOn = new CountDownLatch(1);
    private final CountDownLatch standing = new CountDownLatch(1);
    private final CountDownLatch wake = new CountDownLatch(1);

    HeldUpAliveTest(@TempDir Path folder) {
        this.folder = folder;
        done = folder.resolve("done");
        one = new SingleNodeFixture(folder);
    }

    /** I4: the thread of the script may be the first of the agent to run again. */
    @Test
    void anAliveThatSleptThroughItsLeaseIsStartedOnlyWithTheNextOne() throws Exception {
        script("up", "echo alive $FLIP_LEASE_MS >>done");
        script("down", "echo down >>done");

        one.live(
                one.holding(),
                new AgentClock(System::nanoTime, this::wallNanos, Path.of("/dev/null")),
                new ScriptResolver(List.of(folder), this::isTrusted),
                running -> {
                    try {
                        await().atMost(SingleNodeFixture.BOUND_SECONDS, SECONDS).until(() -> !held.isEmpty());
                        running.loop().execute(this::standStill);
                        assertThat(standing.await(SingleNodeFixture.BOUND_SECONDS, SECONDS))
                                .isTrue();
                        sleptNanos.set(Duration.ofHours(1).toNanos());
                        goOn.countDown();
                        await().atMost(SingleNodeFixture.BOUND_SECONDS, SECONDS).until(this::isRunOver);
                        assertThat(done).doesNotExist();
                    } finally {
                        goOn.countDown(); // Otherwise the node could not be ended.
                        wake.countDown();
                    }

                    await().atMost(SingleNodeFixture.BOUND_SECONDS, SECONDS)
                            .until(() -> done.toFile().length() > 0);
                    await().atMost(SingleNodeFixture.BOUND_SECONDS, SECONDS)
                            .until(() -> last(Files.readAllLines(done)).startsWith("alive"));
                });

        assertThat(one.broken()).isEmpty();
        List<String> lines = Files.readAllLines(done);
        assertThat(lines).element(0).isEqualTo("down");
        assertThat(last(lines)).matches("alive [0-9]{1,3}");
    }

    /** A down could fail for ever, for instance because this host does not offer it. */
    @Test
    void anAliveThatIsCancelledWhileItsAddressIsProbedNeedsNoDown() throws Exception {
        script("up", "echo alive >>done");
        script("down", "echo down >>done");
        script("ip_watch", "echo hello 1; while read -r verb _; do : >\"$verb\"; done");

        one.live(one.holding("192.0.2.1", "{\"interface\": \"eth9\"}"), running -> {
            await().atMost(SingleNodeFixture.BOUND_SECONDS, SECONDS).until(() -> Files.exists(folder.resolve("ask")));
            Files.writeString(done, ""); // The start sweep has run down.

            running.submit(new Event.Leave());

            running.nodeExit().get(SingleNodeFixture.BOUND_SECONDS, SECONDS);
        });

        assertThat(one.broken()).isEmpty();
        assertThat(done).isEmptyFile();
    }

    private static String last(List<String> lines) {
        return lines.get(lines.size() - 1);
    }

    private void script(String name, String line) throws IOException {
        Path file = folder.resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private long wallNanos() {
        return System.currentTimeMillis() * 1_000_000 + sleptNanos.get();
    }

    /** Called by each run on its thread. The first one waits here. Others only look. */
    private boolean isTrusted(int owner) {
        if (held.isEmpty() && Thread.currentThread().getName().startsWith("flip-scripts")) {
            held.add(Thread.currentThread());
            Uninterruptibles.awaitUninterruptibly(goOn);
        }
        return owner >= 0;
    }

    private void standStill() {
        standing.countDown();
        Uninterruptibles.awaitUninterruptibly(wake);
    }

    private boolean isRunOver() {
        return Arrays.stream(held.element().getStackTrace())
                .noneMatch(frame -> frame.getClassName().endsWith(".ScriptExecution"));
    }
}
