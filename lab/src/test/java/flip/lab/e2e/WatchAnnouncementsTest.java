package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the watch announces an address, as another host of the network sees it. */
@NeedsNamespaces
class WatchAnnouncementsTest {
    private static final String ADDRESS = "192.168.0.1";
    private static final String SIX = "fd00:90::51";
    private static final String ON_ETH0 = "{\"interface\": \"eth0\"}";
    private static final Duration A_WHILE = Duration.ofMillis(700);

    @TempDir private Path folder;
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
    void theWatchAnnouncesWithALeaseAndAgainWithTheNextOne(String held) {
        DriverSession watch = watch(Duration.ofDays(1));
        holds(held);
        watch.say("watch ip " + held + " " + ON_ETH0, "announce");
        watch.awaitHeard();
        assertThat(announcement(held, A_WHILE)).isEmpty();

        watch.say("renew " + A_WHILE.toMillis());
        assertThat(announcement(held, DriverSession.TIMEOUT)).as("leave is there").isPresent();
        assertThat(announcement(held, A_WHILE.multipliedBy(2))).as("once").isEmpty();

        watch.say("announce");
        assertThat(watch.next()).isEqualTo("lease");
        assertThat(announcement(held, A_WHILE)).as("leave is over").isEmpty();

        watch.say("renew 60000");
        assertThat(announcement(held, DriverSession.TIMEOUT)).as("leave is back").isPresent();
        watch.say("renew 60000");
        watch.awaitHeard();
        assertThat(announcement(held, A_WHILE)).as("it was there").isEmpty();

        watch.say("announce");
        assertThat(announcement(held, DriverSession.TIMEOUT)).as("as it is told").isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void theWatchDefendsWithoutALeaseToo(String held) {
        DriverSession watch = watch(Duration.ofDays(1));
        holds(held);
        watch.say("watch ip " + held + " " + ON_ETH0, "defend ip " + held);

        assertThat(announcement(held, DriverSession.TIMEOUT)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void theWatchAnnouncesHeldAddressesForEver(String held) {
        DriverSession watch = watch(Duration.ofMillis(100));
        holds(held);
        watch.say("renew 60000", "watch ip " + held + " " + ON_ETH0);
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

    @ParameterizedTest
    @ValueSource(strings = {"1000", "\"1 s\"", "\"0.02min\""})
    void refreshSetsThePauseBetweenAnnouncements(String refresh) {
        DriverSession watch = watch(Duration.ofDays(1));
        holds(ADDRESS);
        String config = "{\"interface\": \"eth0\", \"announce\": {\"refresh\": " + refresh + "}}";

        watch.say("renew 60000", "watch ip " + ADDRESS + " " + config);

        long first = announcement(ADDRESS, DriverSession.TIMEOUT).orElseThrow().at();
        assertThat(announcement(ADDRESS, DriverSession.TIMEOUT)).isPresent();
        long third = announcement(ADDRESS, DriverSession.TIMEOUT).orElseThrow().at();
        assertThat(Duration.ofNanos(third - first)).isGreaterThan(Duration.ofSeconds(1));
    }

    /** The time counts from the request, because the sniffer may see the first frame late. */
    @ParameterizedTest
    @CsvSource({"'{}', 190", "'{\"per_second\": 10}', 950"})
    void manyAreAnnouncedAtAPace(String announce, int leastMillis) {
        DriverSession watch = watch(Duration.ofDays(1));
        String config = "{\"interface\": \"eth0\", \"announce\": " + announce + "}";
        List<String> all = new ArrayList<>();
        for (int each = 100; each < 120; each++) {
            all.add("192.168.0." + each);
            holds("192.168.0." + each + "/32");
            watch.say("watch ip 192.168.0." + each + " " + config);
        }
        watch.awaitHeard();
        String hardware = RivalHost.hardware(one());

        long requested = System.nanoTime();
        watch.say("renew 60000", "announce");

        List<Long> moments = new ArrayList<>();
        while (!all.isEmpty()) {
            Sniffer.Frame next =
                    sniffer.awaitFrame(
                                    frame ->
                                            all.removeIf(
                                                    each ->
                                                            frame.announces(
                                                                    InetAddresses.forString(each),
                                                                    hardware)),
                                    DriverSession.TIMEOUT)
                            .orElseThrow();
            moments.add(next.at());
        }

        assertThat(Duration.ofNanos(moments.get(19) - requested))
                .isGreaterThan(Duration.ofMillis(leastMillis));
    }

    private Host one() {
        return lab.host("one");
    }

    private void holds(String address) {
        one().namespace().ip("addr", "add", address, "dev", Host.INTERFACE, "nodad");
    }

    /** A watch that announces by itself after that pause, instead of after ten seconds. */
    private DriverSession watch(Duration pause) {
        String changed =
                """
                package Changed;
                no warnings;
                INIT {
                    my $new = \\&Flip::Announcements::new;
                    *Flip::Announcements::new = sub {
                        my ($class, $pauses, @rest) = @_;
                        return $new->($class, [%d], @rest);
                    };
                }
                1;
                """
                        .formatted(pause.toMillis());
        try {
            Files.writeString(folder.resolve("Changed.pm"), changed);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        DriverSession watch =
                DriverSession.watch(one(), Map.of("PERL5OPT", "-I" + folder + " -MChanged"));
        watches.add(watch);
        assertThat(watch.next()).isEqualTo("hello 1 expect");
        return watch;
    }

    private Optional<Sniffer.Frame> announcement(String of, Duration limit) {
        return sniffer.awaitAnnouncement(
                InetAddresses.forString(of), RivalHost.hardware(one()), limit);
    }
}
