package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostNameResolverTest {
    private static final InetAddress LATE = InetAddresses.forString("10.0.0.2");

    private final CountDownLatch answer = new CountDownLatch(1);
    private final AtomicInteger calls = new AtomicInteger();

    @AfterEach
    void endCalls() {
        answer.countDown();
    }

    private InetAddress[] hang(String host) {
        calls.incrementAndGet();
        Uninterruptibles.awaitUninterruptibly(answer);
        return new InetAddress[] {LATE};
    }

    @Test
    void aNameIsFoundWhileItsLookUpHangs() throws Exception {
        HostNameResolver names = new HostNameResolver(this::hang, Duration.ofMillis(50));

        for (int each = 0; each < 3; each++) {
            assertThat(names.lookUp("localhost"))
                    .isNotEmpty()
                    .doesNotHaveDuplicates()
                    .allMatch(InetAddress::isLoopbackAddress);
        }

        await().untilAtomic(calls, count -> assertThat(count).isOne());
    }

    @Test
    void theResolverIsAskedAgainOnceItsCallReturns() throws Exception {
        HostNameResolver names = new HostNameResolver(this::hang, Duration.ofMillis(50));
        names.lookUp("localhost");

        answer.countDown();

        await().until(() -> names.lookUp("localhost").contains(LATE) && calls.get() > 1);
    }

    /** No name server is asked for a label of more than 63 characters. */
    @Test
    void aNameWithoutAnAddressIsRefusedWhileItsLookUpHangs() {
        HostNameResolver names = new HostNameResolver(this::hang, Duration.ZERO);
        String name = "x".repeat(64);

        assertThatThrownBy(() -> names.lookUp(name))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageStartingWith(name + ": a look-up hangs, and getent finds no address");
    }

    @Test
    void anInterruptEndsTheWait() {
        HostNameResolver names = new HostNameResolver(this::hang, Duration.ofDays(1));
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> names.lookUp("name")).isInstanceOf(UnknownHostException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aRefusalKeepsItsReason() {
        HostNameResolver names = new HostNameResolver(
                host -> {
                    throw new UnknownHostException(host + ": not known");
                },
                Duration.ofDays(1));

        assertThatThrownBy(() -> names.lookUp("name"))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("name: not known");
    }

    @Test
    void anAddressIsNotLookedUp() throws Exception {
        HostNameResolver names = new HostNameResolver(this::hang, Duration.ofDays(1));

        assertThat(names.lookUp("10.0.0.2")).containsExactly(LATE);
        assertThat(names.lookUp("[::1]")).containsExactly(InetAddresses.forString("::1"));
    }
}
