package flip.lab.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.NativeSocket;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import flip.lab.e2e.fixture.RunsAlone;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stranger who claims many addresses, each under many hardware addresses. */
@NeedsNamespaces
@RunsAlone("A flood needs a processor to reach its rate.")
@Tag("extras")
class ClaimFloodTest {
    private static final int ADDRESSES = 500;

    @Test
    void theAgentHearsOfAThousandClaimsASecondAtMost() {
        try (Laboratory lab = Laboratory.open(
                        List.of("one", "other"), List.of(ClusterExtension.FIRST), Duration.ofSeconds(1));
                DriverSession watch = DriverSession.watch(lab.host("one"), Map.of())) {
            for (int each = 0; each < ADDRESSES; each++) {
                watch.say("watch ip 10.8.%d.%d {\"interface\": \"eth0\"}".formatted(each / 256, each % 256));
            }
            watch.say("echo");
            assertThat(List.of(watch.next(), watch.next())).containsExactly("hello 1 expect yield", "echo");

            long begun = System.nanoTime();
            flood(new RivalHost(lab.host("other")));
            long told = 0;
            while (watch.nextWithin(Duration.ofMillis(700)).isPresent()) {
                told++;
            }

            long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds() + 1;
            assertThat(told).isBetween(1000L, 1000 * seconds);
        }
    }

    /** Sends 12,000 claims in three seconds, or a little more. */
    private static void flood(RivalHost rival) {
        int first = 10 << 24 | 8 << 16;
        try (NativeSocket cable = rival.cable()) {
            for (int count = 0; count < 12_000; count++) {
                InetAddress address = InetAddresses.fromInteger(first + count % ADDRESSES);
                cable.send(RivalHost.claim(address, "0200" + HexFormat.of().toHexDigits(count)));
                if (count % 40 == 0) {
                    LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                }
            }
        }
    }
}
