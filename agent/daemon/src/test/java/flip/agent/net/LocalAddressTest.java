package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LocalAddressTest {
    private final AtomicInteger questions = new AtomicInteger();
    private final AtomicBoolean isHere = new AtomicBoolean(true);
    private final LocalAddress own = new LocalAddress(InetAddress.getLoopbackAddress(), address -> {
        questions.incrementAndGet();
        return isHere.get();
    });

    @Test
    void aFloodOfFailedSendsSeldomAsksTheHost() {
        for (int send = 0; send < 1000; send++) {
            assertThat(own.problem()).isEmpty();
        }

        assertThat(questions).hasValueBetween(1, 100);
    }

    @Test
    void aLaterLossIsStillNoticed() {
        assertThat(own.problem()).isEmpty();

        isHere.set(false);

        await().until(() -> own.problem().isPresent());
    }
}
