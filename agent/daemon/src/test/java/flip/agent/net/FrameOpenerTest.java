package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test is the event loop: it runs the tasks itself, one in each turn. */
class FrameOpenerTest {
    private static final InetSocketAddress FROM = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final KeyRing KEYS = KeyRing.of("secret");
    private static final int MAX_LENGTH = Sealer.MAX_PAYLOAD_BYTES;

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final List<Integer> lengths = new ArrayList<>();
    private final NetworkEventLog counts = new NetworkEventLog(System::nanoTime, line -> {});
    private final FrameOpener frames = new FrameOpener(
            loop::add,
            KEYS,
            new PacketHandler(new Opener(KEYS), (from, way, payload) -> lengths.add(payload.length), counts));

    @AfterEach
    void close() {
        frames.close();
    }

    private boolean offer(boolean ofServer, int length) {
        return frames.offer(FROM, ofServer, new Sealer(KEYS, new SecureRandom()).seal(new byte[length]));
    }

    private void turn() throws InterruptedException {
        Objects.requireNonNull(loop.poll(20, TimeUnit.SECONDS)).run();
    }

    @Test
    void theLoopGetsOneLongFrameInATurn() throws InterruptedException {
        offer(true, MAX_LENGTH);
        offer(true, MAX_LENGTH - 1);
        assertThat(lengths).isEmpty();

        turn();
        assertThat(lengths).containsExactly(MAX_LENGTH);
        turn();
        assertThat(lengths).containsExactly(MAX_LENGTH, MAX_LENGTH - 1);
    }

    @Test
    void strangersTakeNoPlaceOfAServerAndComeAfterIt() throws InterruptedException {
        assertThat(List.of(1, 2, 3, 4).stream().map(it -> offer(false, MAX_LENGTH)))
                .containsExactly(true, true, true, false);
        assertThat(offer(true, 7)).isTrue();

        turn();
        turn();

        assertThat(lengths).containsExactly(MAX_LENGTH, 7);
    }

    @Test
    void aShortFrameOfEachOf250ServersFindsAPlace() throws InterruptedException {
        for (int server = 0; server < 250; server++) {
            assertThat(offer(true, 5000)).isTrue();
        }

        while (lengths.size() < 250) {
            turn();
        }

        assertThat(lengths).hasSize(250).containsOnly(5000);
    }

    @Test
    void aKeyThatIsRemovedMeanwhileOpensNothing() throws InterruptedException {
        offer(true, 7);
        frames.use(KeyRing.of("another secret"));

        turn();
        turn();

        assertThat(lengths).isEmpty();
        assertThat(counts.snapshot()).containsEntry(NetworkEvent.REFUSED_UNKNOWN_KEY, 1L);
    }
}
