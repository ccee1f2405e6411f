package flip.lab.e2e.security;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.NativeSocket;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An agent under a flood of packets or signals. */
@NeedsNamespaces
@RunsAlone("A flood needs a processor to reach its rate.")
@Tag("extras")
class FloodTest {

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void datagramsWithAWrongChecksumAreLimitedLikeOthers() {
        fixture.allUp(Timings.TOLERANT);
        Netns stranger = fixture.lab().hosts().client().namespace();

        // So long that the kernel finds the wrong checksum only when the agent reads.
        short length = 208;
        ByteBuffer damaged = ByteBuffer.allocate(length);
        damaged.asShortBuffer().put(new short[] {999, ClusterFile.PORT, length, 1});
        try (NativeSocket socket = stranger.call(NativeSocket::rawUdp)) {
            socket.connect(fixture.host("flip1").ip(), 0);
            repeat(20_000, Duration.ofNanos(10_000), () -> socket.send(damaged.array()));
        }

        Pattern paused = Pattern.compile("not read to the end: too many damaged packets");
        assertThat(fixture.agents().agent("flip1").awaitLine(paused, TIMEOUT)).isTrue();
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void thousandsOfReloadsBecomeFew() {
        fixture.documented(Timings.TOLERANT);
        Daemon agent = fixture.agents().start("flip");
        fixture.awaitLogLine(Pattern.compile("ready;"), "flip");

        repeat(5000, Duration.ofNanos(300_000), () -> agent.signal(Daemon.HANG_UP));
        agent.signal(Daemon.TERM);
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
        assertThat(agent.exitCode()).isZero();

        assertThat(agent.lines(Pattern.compile("does not change the cluster's configuration"))
                        .size())
                .isBetween(1, 250);
    }

    private static void repeat(int times, Duration pause, Runnable action) {
        for (int each = 0; each < times; each++) {
            action.run();
            LockSupport.parkNanos(pause.toNanos());
        }
    }
}
