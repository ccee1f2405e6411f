package flip.systems.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Plan;
import flip.systems.status.AddressPings.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server a holds all addresses, and b and c observe them. d is one server too many for that. */
class AddressPingsTest {
    private static final List<String> IDS = List.of("a", "b", "c", "d");

    private record Ping(Moment sentAt, AddressPings by, DatumName datum, Outcome outcome) {}

    private final Map<String, AddressPings> servers =
            new TreeMap<>(Maps.toMap(IDS, it -> new AddressPings(Given.id(it))));
    private final Map<String, Moment> dueAt = new TreeMap<>();
    private final Multiset<String> sent = TreeMultiset.create();
    private final List<Ping> open = new ArrayList<>();
    private BiFunction<String, String, Outcome> network = (observer, address) -> Outcome.ANSWERED;
    private ClusterSpec spec = Given.documented();
    private List<DatumName> addresses = List.of();
    private Moment now = new Moment(0);
    private int reports;

    private void configure(int count) {
        String[] ids = IntStream.range(0, count).mapToObj(it -> "x" + it).toArray(String[]::new);
        addresses = Stream.of(ids).map(it -> new DatumName("ip", it)).toList();
        spec = Given.clusterSpec(
                IDS.stream().map(Given::server).toList(),
                Given.spec(SystemSpec.Kind.SINGLETON, List.of("a", "b"), List.of(Given.group("ip", ids))));
        plan("a", "b", "c", "d");
    }

    private void plan(String... up) {
        Plan plan = new Plan(spec, Given.view(1, spec, up), Given.id("a"));
        servers.values().forEach(it -> it.planned(now, plan, addresses));
    }

    private void run(int seconds) {
        for (int step = 0; step < seconds * 20; step++) {
            now = now.plus(Duration.ofMillis(50));
            for (Iterator<Ping> each = open.iterator(); each.hasNext(); ) {
                Ping ping = each.next();
                if (ping.outcome() == Outcome.ANSWERED
                        || !ping.sentAt().plus(AddressPings.TIMEOUT).isAfter(now)) {
                    ping.by().pinged(ping.sentAt(), ping.datum(), ping.outcome());
                    each.remove();
                }
            }
            servers.forEach(this::tick);
        }
    }

    private void tick(String id, AddressPings server) {
        if (dueAt.getOrDefault(id, now).isAfter(now)) {
            return;
        }
        dueAt.put(id, now.plus(server.period()));
        server.takeReport(now).ifPresent(report -> {
            reports++;
            Maps.filterKeys(servers, it -> !it.equals(id))
                    .values()
                    .forEach(it -> it.received(now, Given.id(id), report));
        });
        server.nextPing(now).ifPresent(datum -> {
            sent.add(id);
            open.add(new Ping(now, server, datum, network.apply(id, datum.datum())));
        });
    }

    private void assertAllFindSilent(int count) {
        assertThat(servers.values())
                .allSatisfy(it -> assertThat(it.silences(now)).hasSize(count));
    }

    private void assertNoAlarmFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            run(1);
            assertAllFindSilent(0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 11, 20})
    void allServersKnowOfSilentAddressesWithinTenSeconds(int count) {
        configure(count);
        run(5);

        network = (observer, address) -> Outcome.MISSED;
        run(10);
        assertAllFindSilent(count);

        network = (observer, address) -> Outcome.ANSWERED;
        run(4);
        assertAllFindSilent(0);
    }

    @Test
    void anObserverThatNeverHadAnAnswerDoesNotHideTheSilence() {
        configure(1);
        network = (observer, address) -> observer.equals("b") ? Outcome.ANSWERED : Outcome.MISSED;
        assertNoAlarmFor(10);

        network = (observer, address) -> Outcome.MISSED;
        run(10);
        assertAllFindSilent(1);

        run(10);
        network = (observer, address) -> observer.equals("b") ? Outcome.ANSWERED : Outcome.MISSED;
        run(5);
        plan("a", "c", "d");
        assertNoAlarmFor(20);
    }

    @Test
    void anAddressThatNeverAnswersIsNoAlarm() {
        configure(1);
        network = (observer, address) -> Outcome.MISSED;

        assertNoAlarmFor(30);

        assertThat(reports).isZero();
    }

    @ParameterizedTest
    @CsvSource({"MISSED, ANSWERED", "EXCUSED, EXCUSED", "UNSENT, UNSENT"})
    void silenceThatIsNotTheFaultOfTheAddressIsNoAlarm(Outcome ofB, Outcome ofC) {
        configure(1);
        run(5);

        network = (observer, address) -> observer.equals("b") ? ofB : ofC;

        assertNoAlarmFor(30);
    }

    @Test
    void aMoveStartsTheCountAnewAndKeepsThePast() {
        configure(1);
        run(5);
        network = (observer, address) -> Outcome.MISSED;
        run(4);

        plan("b", "c", "d");

        assertNoAlarmFor(6);
        run(6);
        assertAllFindSilent(1);
    }

    @Test
    void thousandsOfAddressesCostTwoServersTenPingsASecond() {
        configure(5000);

        assertNoAlarmFor(510);
        assertThat(sent).containsOnly("b", "c");
        assertThat(sent.count("b")).isBetween(5000, 5100);

        network = (observer, address) -> address.equals("x300") ? Outcome.MISSED : Outcome.ANSWERED;
        run(35);
        assertAllFindSilent(1);
    }

    @Test
    void aRollingRestartOfTheObserversKeepsTheAlarm() {
        configure(1);
        run(5);
        network = (observer, address) -> Outcome.MISSED;
        run(10);

        for (String observer : List.of("b", "c")) {
            servers.put(observer, new AddressPings(Given.id(observer)));
            plan("a", "b", "c", "d");
            run(12);
            assertAllFindSilent(1);
        }
    }
}
