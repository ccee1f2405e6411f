package flip.lab.e2e.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the watch announces an address, as another host of the network sees it. */
@NeedsNamespaces
class WatchAnnouncementsTest {
    private static final String ADDRESS = "192.168.0.1";
    private static final String SIX = "fd00:90::51";
    private static final String ON_ETH0 = "{\"interface\": \"eth0\"}";
    private static final Duration A_WHILE = Duration.ofMillis(700);

    private Laboratory lab;
    private Sniffer sniffer;
    private final List<DriverSession> watches = new ArrayList<>();

    @BeforeEach
    void build() {
        lab = Laboratory.open(List.of("one"), List.of(ADDRESS), Duration.ofMillis(50));
        sniffer = Sniffer.on(lab.hosts(), lab.host("one"));
    }

    @AfterEach
    void remove() {
        watches.forEach(DriverSession::close);
        sniffer.close();
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void aNewMacIsAnnounced(String held) {
        DriverSession watch = watch();
        holds(held);
        awaitLastAnnouncement(watch, held);

        one().namespace().ip("link", "set", Host.INTERFACE, "address", "02:00:00:00:00:42");

        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    @Test
    void aCarrierThatComesBackIsAnnounced() {
        DriverSession watch = watch();
        holds(ADDRESS);
        awaitLastAnnouncement(watch, ADDRESS);

        one().namespace().ip("link", "set", Host.INTERFACE, "down");
        one().namespace().ip("link", "set", Host.INTERFACE, "up");

        assertThat(announcement(ADDRESS, DriverSession.TIMEOUT)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void anExpectedAddressIsAnnouncedBeforeItsScriptEnds(String held) {
        DriverSession watch = watch();
        watch.say("expect ip " + held + " " + ON_ETH0);
        watch.awaitHeard();

        holds(held);

        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void theWatchDefendsWithoutALeaseToo(String held) {
        DriverSession watch = watch();
        holds(held);
        watch.say("watch ip " + held + " " + ON_ETH0, "defend ip " + held);

        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void theWatchAnnouncesHeldAddressesForEver(String held) {
        DriverSession watch = watch();
        holds(held);
        watch.say("renew 60000", "watch ip " + held + " " + refreshEvery("100 ms"));
        for (int times = 0; times < 5; times++) {
            assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
        }

        one().namespace().ip("addr", "del", held, "dev", Host.INTERFACE);
        long deadline = System.nanoTime() + DriverSession.TIMEOUT.toNanos();
        while (announcement(held, A_WHILE).isPresent()) { // What was on its way.
            assertThat(System.nanoTime()).as("it ends").isLessThan(deadline);
        }

        holds(held);
        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    /** After this one, the next regular announcement is an hour away. */
    private void awaitLastAnnouncement(DriverSession watch, String held) {
        watch.say("renew 600000", "watch ip " + held + " " + refreshEvery("60 min"));
        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    private static String refreshEvery(String pause) {
        return "{\"interface\": \"eth0\", \"announce\": {\"refresh\": \"" + pause + "\"}}";
    }

    private Host one() {
        return lab.host("one");
    }

    private void holds(String address) {
        one().namespace().ip("addr", "add", address, "dev", Host.INTERFACE, "nodad");
    }

    private DriverSession watch() {
        DriverSession watch = DriverSession.watch(one(), Map.of());
        watches.add(watch);
        assertThat(watch.next()).isEqualTo("hello 1 expect yield");
        return watch;
    }

    private Optional<Sniffer.Frame> announcement(String of, Duration limit) {
        return sniffer.awaitAnnouncement(InetAddresses.forString(of), RivalHost.hardware(one()), limit);
    }
}
