package flip.lab.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Command;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Any host on the link can renew the autoconfigured addresses of a server, thousands of times a second. To the helper,
 * that looks like {@code ip address replace} with a lifetime.
 */
@NeedsNamespaces
class RouterAdvertisementTest {
    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    /** The watch announces an expected address as soon as it hears of it. */
    @Test
    void theKernelReportsOnlyTheOtherAddresses() {
        try (DriverSession watch = DriverSession.watch(fixture.host(), Map.of());
                Sniffer sniffer = sniffer()) {
            assertThat(watch.next()).startsWith("hello ");
            List.of("fd66::1", "fd66::2", "192.168.0.2").forEach(it -> expect(watch, it));
            watch.awaitHeard();

            ip("""
               address add fd66::1/64 dev eth0 valid_lft 600 preferred_lft 600
               address add 192.168.0.2 dev eth0 valid_lft 600 preferred_lft 600
               address add fd66::2 dev eth0 nodad preferred_lft 0
               """);

            assertThat(announcement(sniffer, "192.168.0.2", DriverSession.TIMEOUT))
                    .isPresent();
            assertThat(announcement(sniffer, "fd66::2", DriverSession.TIMEOUT)).isPresent();
            assertThat(announcement(sniffer, "fd66::1", Duration.ofMillis(700))).isEmpty();
        }
    }

    @Test
    void aLongListIsReadAlthoughEachReadingIsInterrupted() {
        ip(IntStream.rangeClosed(1, 2000)
                .mapToObj(it -> "address add fd10:" + it + "::1 dev eth0 nodad\n")
                .collect(Collectors.joining()));

        try (DriverSession watch =
                        DriverSession.watch(fixture.host(), fixture.withFault("helper.watch.AdvertisingRouter"));
                Sniffer sniffer = sniffer()) {
            assertThat(watch.next()).startsWith("hello ");
            expect(watch, "fd10:1::1");

            assertThat(announcement(sniffer, "fd10:1::1", DriverSession.TIMEOUT))
                    .isPresent();
            assertThat(fixture.addresses()).contains("fd66::1/64");
        }
    }

    private static void expect(DriverSession watch, String address) {
        watch.say("expect ip " + address + " " + DriverFixture.ON_ETH0);
    }

    private void ip(String commands) {
        Command.feed(
                commands,
                fixture.host().namespace().inside(List.of("ip", "-batch", "-")).toArray(String[]::new));
    }

    private Sniffer sniffer() {
        return Sniffer.on(fixture.lab().hosts(), fixture.host());
    }

    private Optional<Sniffer.Frame> announcement(Sniffer sniffer, String address, Duration limit) {
        return sniffer.awaitAnnouncement(InetAddresses.forString(address), RivalHost.hardware(fixture.host()), limit);
    }
}
