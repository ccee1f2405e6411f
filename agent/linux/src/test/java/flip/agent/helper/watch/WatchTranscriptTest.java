package flip.agent.helper.watch;

import static flip.agent.helper.watch.SimulatedNetwork.IFF_RUNNING;
import static flip.agent.helper.watch.SimulatedNetwork.OWN_MAC;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole watch in virtual time. All times are milliseconds. */
class WatchTranscriptTest {
    private static final String ADDRESS = "10.0.0.1";
    private static final String OTHER_MAC = "02:00:00:00:00:07";
    private static final String WATCH = line("watch", ADDRESS, "{}");
    private static final String EXPECT = line("expect", ADDRESS, "{}");
    private static final String ASK = line("ask", ADDRESS, "{}");
    private static final String RENEW = "renew 3600000";

    private final SimulatedNetwork host;

    WatchTranscriptTest() throws IOException {
        host = new SimulatedNetwork();
    }

    private static String line(String verb, String address, String announce) {
        return "%s ip %s {\"interface\": \"sim2\", \"announce\": %s}".formatted(verb, address, announce);
    }

    private void holdsAndHears(String... lines) {
        host.add(2, ADDRESS);
        host.say(lines);
    }

    private List<String> holdsMany(int count, String verb, String announce) {
        List<String> all = IntStream.range(0, count)
                .mapToObj(it -> "10.8." + it / 256 + "." + it % 256)
                .toList();
        for (String address : all) {
            host.add(2, address);
            host.say(line(verb, address, announce));
        }
        return all;
    }

    @Test
    void announcementsWaitForALease() throws IOException {
        holdsAndHears(WATCH, "announce");
        host.at(500, "renew 700");
        host.at(5000, RENEW);
        host.at(6000, RENEW);
        host.at(7000, "announce");

        host.runUntil(7500);

        assertThat(host.times("announces")).containsExactly(500L, 5000L, 7000L);
        assertThat(host.times("lease")).containsExactly(1500L);
    }

    @ParameterizedTest
    @CsvSource({"null, 10000", "1000, 1000", "\"2 s\", 2000", "\"0.02min\", 1200"})
    void refreshSetsThePauseUntilTheAddressIsUnwatched(String refresh, long pause) throws IOException {
        holdsAndHears(RENEW, line("watch", ADDRESS, "{\"refresh\": " + refresh + "}"));
        host.at(1001 + 2 * pause, "unwatch ip " + ADDRESS);

        host.runUntil(100_000);

        assertThat(host.times("announces"))
                .containsExactly(1000L, 1000 + pause, 1000 + 2 * pause)
                .isEqualTo(host.times("probes"));
    }

    @Test
    void aMissingAddressIsNotAnnouncedAndIsGoneOnceForEachLoss() throws IOException {
        holdsAndHears(RENEW, WATCH);
        host.at(500, () -> host.delete(2, ADDRESS));
        host.at(600, "defend ip " + ADDRESS);
        host.at(100_000, () -> host.add(2, ADDRESS));
        host.at(102_000, () -> host.delete(2, ADDRESS));

        host.runUntil(105_000);

        assertThat(host.times("gone")).containsExactly(2600L, 104_100L);
        assertThat(host.times("announces")).containsExactly(101_000L);
    }

    @Test
    void lostNotificationsLeadToANewList() throws IOException {
        holdsAndHears(WATCH);
        host.losesNotifications = true;
        host.at(500, () -> host.delete(2, ADDRESS));
        host.at(1000, host::overrun);

        host.runUntil(5000);

        assertThat(host.times("gone")).containsExactly(3100L);
    }

    @Test
    void aRenewedLifetimeDoesNotWakeTheAgent() throws IOException {
        host.at(100, () -> host.add(2, ADDRESS));
        host.at(3000, () -> host.add(2, ADDRESS));

        host.runUntil(5000);

        assertThat(host.times("addresses")).containsExactly(100L);
    }

    @ParameterizedTest
    @CsvSource({"{}, 20", "{\"per_second\": 10}, 100"})
    void manyAreAnnouncedAtAPaceAndInAChangingOrder(String announce, long pace) throws IOException {
        holdsMany(20, "watch", announce);
        host.say(RENEW, "announce");
        host.at(5000, "announce");

        host.runUntil(8000);

        List<String> sent = host.texts("announces");
        assertThat(host.times("announces").get(19)).isEqualTo(19 * pace);
        assertThat(sent.subList(0, 20))
                .doesNotHaveDuplicates()
                .hasSameElementsAs(sent.subList(40, 60))
                .isNotEqualTo(sent.subList(40, 60));
    }

    @Test
    void anInterfaceThatSendsNothingHoldsUpNoOtherAndIsLoggedOnce() throws IOException {
        host.stalledIndex = 3;
        host.add(3, "10.3.0.1");
        holdsAndHears("expect ip 10.3.0.1 {\"interface\": \"sim3\"}", EXPECT);
        host.at(2500, () -> host.stalledIndex = 0);

        host.runUntil(5000);

        assertThat(host.times("announces " + ADDRESS)).hasSize(5);
        assertThat(host.times("announces 10.3.0.1")).containsExactly(3000L);
        assertThat(host.texts("cannot"))
                .containsExactly("cannot announce 10.3.0.1 on sim3: send: Resource temporarily unavailable");
    }

    @Test
    void anInterfaceOnWhichNobodyCanBeToldIsLogged() throws IOException {
        host.interfaceFlags |= /* IFF_NOARP */ 0x80;
        holdsAndHears(EXPECT);

        host.runUntil(5000);

        assertThat(host.texts("cannot"))
                .singleElement()
                .asString()
                .endsWith("the other side needs a route to the address");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another MAC, " + OTHER_MAC + ", true, 0, 3",
        "the carrier is back, " + OWN_MAC + ", false, 0, 3",
        "IFLA_EVENT_BONDING_FAILOVER, " + OWN_MAC + ", true, 3, 3",
        "IFLA_EVENT_NOTIFY_PEERS, " + OWN_MAC + ", true, 4, 3",
        "IFLA_EVENT_FEATURES, " + OWN_MAC + ", true, 2, 0"
    })
    void aNewWayToTheInterfaceIsAnnouncedAtOnce(String change, String mac, boolean wasRunning, int event, int count)
            throws IOException {
        holdsMany(3, "watch", "{}");
        host.say(RENEW);
        host.at(3000, () -> host.changeLink(OWN_MAC, wasRunning ? IFF_RUNNING : 0, 0));
        host.at(4000, () -> host.changeLink(mac, IFF_RUNNING, event));

        host.runUntil(4500);

        assertThat(host.times("announces").stream().filter(it -> it >= 3000))
                .as(change)
                .isEqualTo(Collections.nCopies(count, 4000L));
    }

    @Test
    void aNewMacWaitsForALeaseAndIsNoRival() throws IOException {
        holdsAndHears("renew 2000", line("watch", ADDRESS, "{\"to\": [\"10.0.0.9\"]}"));
        host.at(3000, () -> host.changeLink(OTHER_MAC, IFF_RUNNING, 0));
        host.at(3001, () -> host.claim(ADDRESS, OTHER_MAC));
        host.at(4000, RENEW);

        host.runUntil(6000);

        assertThat(host.times("lease")).containsExactly(3000L);
        assertThat(host.times("announces")).containsExactly(1000L, 4000L, 5000L);
        assertThat(host.times("tells 10.0.0.9")).containsExactly(0L, 4000L);
        assertThat(host.times("rival")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anExpectedAddressIsAnnouncedWhenAndWhereItAppears(int index) throws IOException {
        host.say(EXPECT);
        host.at(100, () -> host.add(index, ADDRESS));
        host.at(150, WATCH);

        host.runUntil(20_000);

        assertThat(host.times("announces")).containsExactly(100L, 400L, 1000L, 2000L, 3100L);
        assertThat(host.texts("announces")).containsOnly("announces 10.0.0.1 on sim" + index);
    }

    @Test
    void aRepeatedAliveIsAnnouncedUntilTheAddressGoes() throws IOException {
        holdsAndHears(WATCH);
        host.at(100, EXPECT);
        host.at(500, () -> host.delete(2, ADDRESS));

        host.runUntil(5000);

        assertThat(host.times("announces")).containsExactly(100L, 400L);
    }

    @Test
    void aFailedScriptLeavesNoExpectation() throws IOException {
        host.say(EXPECT, "unwatch ip " + ADDRESS);
        host.at(100, () -> host.add(2, ADDRESS));

        host.runUntil(5000);

        assertThat(host.times("announces")).isEmpty();
    }

    @Test
    void withoutThePrivilegeScriptsMustAnnounce() throws IOException {
        host.privileged = false;
        holdsAndHears(WATCH);
        host.at(1000, () -> host.privileged = true);
        host.at(2000, "echo");

        host.runUntil(5000);

        assertThat(host.texts(""))
                .containsExactly("hello 1", "deaf sim2 packet socket: Operation not permitted", "echo", "hears sim2");
    }

    @Test
    void aWatchThatWasHeldUpStillAsksThreeTimes() throws IOException {
        host.say(ASK);
        host.at(10, () -> host.stall(7000));

        host.runUntil(10_000);

        assertThat(host.times("probes")).containsExactly(0L, 7010L, 7060L);
        assertThat(host.times("free")).containsExactly(7110L);
    }

    @Test
    void ofManyRivalsEightAreReportedAndLaterTheLast() throws IOException {
        host.say(WATCH);
        host.at(100, () -> IntStream.range(10, 60).forEach(it -> host.claim(ADDRESS, "02:00:00:00:00:" + it)));

        host.runUntil(5000);

        assertThat(host.times("rival")).hasSize(9).endsWith(100L, 1100L);
        assertThat(host.texts("rival")).endsWith("rival ip 10.0.0.1 02:00:00:00:00:59");
    }

    @Test
    void aFloodDoesNotPileUpWhileTheAgentHangs() throws IOException {
        List<String> all = holdsMany(500, "watch", "{}");
        host.agentReads = false;
        for (long time = 1000; time < 20_000; time += 1000) {
            host.at(time, () -> all.forEach(it -> host.claim(it, OTHER_MAC)));
        }
        host.at(20_500, () -> host.agentReads = true);

        host.runUntil(30_000);

        assertThat(host.texts("rival").size()).isBetween(1000, 2500);
    }

    @Test
    void neighboursAreToldInTheirOrderExceptThoseOfOtherInterfaces() throws IOException {
        host.add(3, "10.3.0.1");
        holdsAndHears(
                RENEW,
                "contacts 10.0.0.8,020000000008 10.3.0.8,020000000008 10.9.0.8,020000000008",
                line("watch", ADDRESS, "{\"to\": [\"10.0.0.0/30\", \"fd00::1\", \"arp-cache\", \"10.0.0.2\"]}"));

        host.runUntil(5000);

        assertThat(host.texts("tells"))
                .containsExactly("tells 10.0.0.2 on sim2", "tells 10.9.0.8 on sim2", "tells 10.0.0.8 on sim2");
    }

    @Test
    void contactsHaveBounds() throws IOException {
        host.neighbours = 5000;
        holdsAndHears(RENEW, "contacts 10.0.0.8,020000000008", "neighbours sim2");
        host.at(1500, "neighbours", line("watch", ADDRESS, "{\"to\": [\"arp-cache\"]}"));

        host.runUntil(100_000);

        assertThat(host.texts("contacts"))
                .hasSize(20)
                .doesNotHaveDuplicates()
                .allMatch(it -> it.length() <= "contacts ".length() + 1000);
        assertThat(host.texts("tells")).hasSize(4096).doesNotContain("tells 10.0.0.8 on sim2");
    }

    @Test
    void damagedAnswersAndLinesNeverEndTheWatch() throws IOException {
        Random random = new Random(1);
        List<String> lines =
                List.of(WATCH, EXPECT, ASK, RENEW, "contacts 10.0.0.8,020000000008 fd00::1,80,fd00::2,65535");
        host.neighbours = 2;
        host.say("neighbours sim2");
        host.damage = bytes -> bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        for (long time = 0; time < 1_000_000; time += 1000) {
            char[] line = lines.get(random.nextInt(lines.size())).toCharArray();
            line[random.nextInt(line.length)] = line[random.nextInt(line.length)];
            host.at(time, new String(line), WATCH);
            host.at(time + 1, () -> host.add(2, ADDRESS));
            host.at(time + 2, () -> host.changeLink(OWN_MAC, IFF_RUNNING, 3));
        }
        host.at(1_000_000, () -> host.damage = bytes -> {});
        host.at(1_010_000, host::overrun);
        host.at(1_020_000, WATCH, "defend ip " + ADDRESS);

        host.runUntil(1_030_000);

        assertThat(host.texts("cannot list interfaces")).isNotEmpty();
        assertThat(host.texts("cannot list neighbours")).isNotEmpty();
        assertThat(host.times("announces")).contains(1_020_000L);
    }
}
