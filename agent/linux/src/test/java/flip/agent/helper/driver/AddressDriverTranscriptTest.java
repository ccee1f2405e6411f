package flip.agent.helper.driver;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.LineChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the driver says and does, millisecond by millisecond, on a simulated host. */
@EnabledOnOs(OS.LINUX)
class AddressDriverTranscriptTest {
    private static final String ON_LO = " {\"interface\":\"lo\"}";
    private static final String WILL = "1 will 192.0.2.9 2200 00";
    private static final String ALIVE = "2 alive ip 192.0.2.1" + ON_LO;
    private static final String DOWN = "3 down ip 192.0.2.1" + ON_LO;
    private static final String BUSY = "cannot remove 192.0.2.1/32 from lo: Device or resource busy";
    private static final String NO_ANSWER = "the kernel does not answer: Resource temporarily unavailable";

    @TempDir
    private Path folder;

    private final SimulatedHost host = new SimulatedHost();
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    private Duration agentBusyUntil = Duration.ZERO;

    AddressDriverTranscriptTest() throws IOException {}

    private int runUntil(long millis) throws IOException {
        host.closeInputAt(millis);
        LineChannel agent = new LineChannel(host, warnings::add, SimulatedHost.INPUT, SimulatedHost.OUTPUT);
        try (DriverLock lock = DriverLock.open(host, folder.resolve("lock"))) {
            int exitCode = new AddressDriver(
                            host, warnings::add, agent, lock, () -> host.now().nanos() < agentBusyUntil.toNanos())
                    .run();
            assertThat(warnings).noneMatch(it -> it.startsWith("the driver has failed"));
            return exitCode;
        }
    }

    @Test
    void theWillFollowsTheReleaseWhenTheAgentIsGone() throws IOException {
        host.at(0, "renew ip 1000", WILL, ALIVE);

        assertThat(runUntil(500)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: 1 ok",
                        "0: adds 192.0.2.1",
                        "0: 2 ok",
                        "500: removes 192.0.2.1",
                        "500: sends will",
                        "520: sends will",
                        "600: sends will");
    }

    @Test
    void anAgentThatOnlyAsksForTheClockCountsAsHung() throws IOException {
        host.at(0, "renew ip 1000", WILL, ALIVE);
        host.at(1030, "3 clock");

        assertThat(runUntil(5000)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: 1 ok",
                        "0: adds 192.0.2.1",
                        "0: 2 ok",
                        "1000: removes 192.0.2.1",
                        "1000: released ip",
                        "1030: 3 ok 1030.000",
                        "1040: sends will",
                        "1060: sends will",
                        "1140: sends will");
    }

    @Test
    void aBusyAgentMayAnswerLate() throws IOException {
        agentBusyUntil = Duration.ofMillis(1500);
        holdsWithWill(50);
        host.at(1500, DOWN);
        host.at(3000, "4 nowill");

        assertThat(runUntil(5000)).isEqualTo(0);

        assertThat(host.transcript).endsWith("1000: released ip", "1500: 3 ok", "3000: 4 ok");
    }

    private void holdsWithWill(int addresses) {
        Stream<String> more =
                IntStream.range(101, 100 + addresses).mapToObj(it -> it + " alive ip 192.0.2." + it + ON_LO);
        host.at(0, Stream.concat(Stream.of("renew ip 1000", WILL, ALIVE), more).toArray(String[]::new));
    }

    /** A pair without a tiebreaker cannot vote, so nobody has the address until the will is sent. */
    @Test
    void withFewAddressesAnEndlessLoopHardlyDelaysTheWill() throws IOException {
        agentBusyUntil = Duration.ofDays(1);
        holdsWithWill(1);

        assertThat(runUntil(20_000)).isEqualTo(0);

        assertThat(host.transcript).contains("1000: released ip", "1050: sends will");
    }

    @Test
    void anAgentThatStaysBusyCountsAsHungInTheEnd() throws IOException {
        agentBusyUntil = Duration.ofDays(1);
        holdsWithWill(50);

        assertThat(runUntil(20_000)).isEqualTo(0);

        assertThat(host.transcript).contains("1000: released ip", "2030: sends will");
    }

    @Test
    void anAgentThatAnswersWithDownKeepsItsDriver() throws IOException {
        host.at(0, "renew ip 1000", WILL, ALIVE);
        host.at(1030, DOWN);
        host.at(3000, "4 nowill");

        assertThat(runUntil(5000)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: 1 ok",
                        "0: adds 192.0.2.1",
                        "0: 2 ok",
                        "1000: removes 192.0.2.1",
                        "1000: released ip",
                        "1030: 3 ok",
                        "3000: 4 ok");
    }

    @Test
    void noWillIsSentWhenAReleaseFailed() throws IOException {
        host.refusesRemovals = true;
        host.at(0, "renew ip 1000", WILL, ALIVE);
        host.at(500, DOWN);

        assertThat(runUntil(2500)).isEqualTo(1);

        assertThat(host.transcript)
                .containsExactly(
                        "0: 1 ok",
                        "0: adds 192.0.2.1",
                        "0: 2 ok",
                        "500: 3 failed " + BUSY,
                        "1000: unreleased ip 192.0.2.1 " + BUSY,
                        "2000: unreleased ip 192.0.2.1 " + BUSY);
    }

    @Test
    void aFailedReleaseIsRepeatedDespiteANewLease() throws IOException {
        host.refusesRemovals = true;
        host.at(0, "renew ip 1000", ALIVE);
        host.at(1100, "renew ip 9000", ALIVE);
        host.at(1200, () -> host.refusesRemovals = false);

        assertThat(runUntil(2500)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: adds 192.0.2.1",
                        "0: 2 ok",
                        "1000: unreleased ip 192.0.2.1 " + BUSY,
                        "1100: 2 failed ip is not yet released",
                        "2000: removes 192.0.2.1",
                        "2000: released ip");
    }

    @Test
    void aStuckSystemIsReleasedWithTheDownOfItsLastAddress() throws IOException {
        host.refusesRemovals = true;
        host.at(0, "renew ip 1000", ALIVE, "4 alive ip 192.0.2.2" + ON_LO);
        host.at(1100, () -> host.refusesRemovals = false);
        host.at(1200, "renew ip 9000", DOWN, ALIVE);
        host.at(1300, "5 down ip 192.0.2.2" + ON_LO, ALIVE);
        host.at(1400, DOWN);

        assertThat(runUntil(2500)).isEqualTo(0);

        assertThat(host.transcript)
                .endsWith(
                        "1200: removes 192.0.2.1",
                        "1200: 3 ok",
                        "1200: 2 failed ip is not yet released",
                        "1300: removes 192.0.2.2",
                        "1300: released ip",
                        "1300: 5 ok",
                        "1300: adds 192.0.2.1",
                        "1300: 2 ok",
                        "1400: removes 192.0.2.1",
                        "1400: 3 ok");
    }

    @Test
    void anAddressWhoseAckWasLostIsReleasedBeforeTheWill() throws IOException {
        host.losesAcks = true;
        host.at(0, WILL, ALIVE);

        assertThat(runUntil(3000)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: 1 ok",
                        "0: adds 192.0.2.1",
                        "2000: 2 failed " + NO_ANSWER,
                        "3000: removes 192.0.2.1",
                        "3000: sends will",
                        "3020: sends will",
                        "3100: sends will");
    }

    @Test
    void noWillIsSentWhileAFailedAliveHasLeftSomething() throws IOException {
        host.losesAcks = true;
        host.refusesRemovals = true;
        host.at(0, WILL, ALIVE);

        assertThat(runUntil(3000)).isEqualTo(1);

        assertThat(host.transcript).containsExactly("0: 1 ok", "0: adds 192.0.2.1", "2000: 2 failed " + NO_ANSWER);
    }

    @Test
    void anAuditThatFailsIsRepeatedSoon() throws IOException {
        host.at(0, ALIVE);
        host.at(99, () -> host.failingDumps = 1);
        host.at(100, () -> host.delete("192.0.2.1"));

        assertThat(runUntil(3000)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly("0: adds 192.0.2.1", "0: 2 ok", "1150: lost ip 192.0.2.1", "3000: removes 192.0.2.1");
    }

    @Test
    void aDamagedNotificationLeadsToAnAudit() throws IOException {
        host.at(0, ALIVE);
        host.at(99, () -> host.deleteSilently("192.0.2.1"));
        host.at(100, () -> host.report(new byte[3]));

        assertThat(runUntil(3000)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly("0: adds 192.0.2.1", "0: 2 ok", "150: lost ip 192.0.2.1", "3000: removes 192.0.2.1");
    }

    @Test
    void anAddressOnARenamedInterfaceIsNotReportedAsGone() throws IOException {
        host.at(0, () -> host.add("192.0.2.1", true));
        host.at(1, DOWN.replace("lo", "none0"), DOWN.replace("lo", "none0").replace(".1", ".2"));

        assertThat(runUntil(10)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "1: 3 failed cannot look at the interface \"none0\" of system \"ip\", and 192.0.2.1 is on lo: remove it there by hand",
                        "1: 3 ok");
    }

    @Test
    void renewalsOfOtherSystemsDoNotSplitABatch() throws IOException {
        host.at(0, "renew ip 9", ALIVE, "renew b 9", "3 alive b 192.0.2.2" + ON_LO);

        assertThat(runUntil(5)).isEqualTo(0);

        assertThat(host.transcript)
                .containsExactly(
                        "0: adds 192.0.2.1",
                        "0: adds 192.0.2.2",
                        "0: 2 ok",
                        "0: 3 ok",
                        "5: removes 192.0.2.1",
                        "5: removes 192.0.2.2");
    }

    /** A dump waits for whoever changes an interface, and the agent waits for the driver. */
    @Test
    void changesOfOtherAddressesCauseNoDump() throws IOException {
        host.at(0, ALIVE);
        host.at(1, () -> host.dumps = 0);
        host.at(100, () -> host.add("192.0.2.2", false));
        host.at(200, () -> host.delete("192.0.2.2"));
        host.at(50_000, () -> host.transcript.add(host.dumps + " dumps"));

        assertThat(runUntil(50_001)).isZero();

        assertThat(host.transcript).contains("0 dumps");
    }

    @Test
    void damagedLinesNeverEndTheDriver() throws IOException {
        Random random = new Random(60);
        List<String> lines = List.of(WILL, ALIVE, DOWN, "4 clock", "5 nowill", "renew ip 99999999.5");
        for (int millis = 0; millis < 2000; millis++) {
            StringBuilder line = new StringBuilder(lines.get(millis % lines.size()));
            int at = random.nextInt(line.length());
            host.at(
                    millis,
                    line.replace(at, at + random.nextInt(3), Character.toString(random.nextInt(160)))
                            .toString(),
                    "5 nowill");
        }
        host.at(3000, "9 clock");

        assertThat(runUntil(3001)).isZero();

        assertThat(host.transcript).contains("3000: 9 ok 3000.000").noneMatch(it -> it.contains("Exception"));
    }
}
