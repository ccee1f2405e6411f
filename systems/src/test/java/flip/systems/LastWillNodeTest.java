package flip.systems;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.driven;
import static flip.systems.Given.stopping;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Notice;
import flip.membership.protocol.Header;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes with data in a driver, and their last wills. */
class LastWillNodeTest {
    private static final String DRIVER = "d";
    private static final List<String> ALL_UP = List.of("192.168.0.1 flip1", "192.168.0.2 flip");
    private static final List<String> FLIP_HAS_BOTH = List.of("192.168.0.1 flip", "192.168.0.2 flip");
    private static final Duration LEASE = Given.TIMING.pingTimeout();

    /** Enough time for a few round trips and writes, which take 1 to 5 ms here. */
    private static final Duration AT_ONCE = Duration.ofMillis(100);

    private static final ClusterSpec DRIVEN = clusterSpec(
            documented().configuration().roster().servers(), driven(stopping(Given.ip(documented())), DRIVER));

    private final NodeCluster all = new NodeCluster(DRIVEN, text -> {
        throw new IllegalArgumentException("there is no other");
    });
    private final NodeCluster.TestNode owner = all.testNode("flip1");

    @BeforeEach
    void form() {
        all.allStart();
        all.until(() -> all.table().equals(ALL_UP));
        all.passes(Duration.ofSeconds(5));
    }

    private Header onLastWill() {
        LastWillMessages last = owner.lastWills.get(owner.lastWills.size() - 1);
        return Objects.requireNonNull(last.messages().get(Given.id("flip"))).header();
    }

    private void isReady() {
        owner.step(new Event.DriverReady(DRIVER));
        all.until(() -> !owner.lastWills.isEmpty());
    }

    /** Kills the agent. Its driver releases everything. */
    private void isKilled() {
        owner.dies();
        owner.held.clear();
    }

    private void theWillIsHeard() {
        owner.lastWills
                .get(owner.lastWills.size() - 1)
                .messages()
                .forEach((to, said) -> all.testNode(to.value()).step(new Event.Received(said)));
    }

    private long epoch() {
        return all.testNode("flip").status().view().epoch();
    }

    private boolean isSuspectedBy(String testNode) {
        return all.testNode(testNode).notices.stream()
                .anyMatch(notice -> notice instanceof Notice.Suspected suspected
                        && suspected.server().equals(owner.id));
    }

    private List<Long> lives() {
        return owner.notices.stream()
                .filter(Notice.IncarnationStarted.class::isInstance)
                .map(notice -> ((Notice.IncarnationStarted) notice).incarnation())
                .toList();
    }

    @Test
    void theLastWillGoesToAllOthersAndNamesAHigherIncarnation() {
        isReady();

        assertThat(owner.lastWills.get(0).driver()).isEqualTo(DRIVER);
        assertThat(owner.lastWills.get(0).messages()).containsOnlyKeys(Given.id("flip"), Given.id("flip2"));
        assertThat(onLastWill().incarnation())
                .isGreaterThan(owner.status().incarnation().number());
        assertThat(onLastWill().wants()).isEqualTo(Header.Wants.OUT);
        assertThat(onLastWill().leased()).isFalse();
        assertThat(all.testNode("flip2").lastWills).as("it holds nothing").isEmpty();
    }

    /** R16. */
    @Test
    void theIncarnationIsDurableBeforeTheLastWillIsHandedOver() {
        isReady();
        assertThat(owner.disk.orElseThrow().incarnation())
                .isEqualTo(onLastWill().incarnation());

        owner.diskStalled = true;
        owner.step(new Event.DriverEnded(DRIVER));
        owner.step(new Event.DriverReady(DRIVER));
        all.passes(Duration.ofSeconds(5));
        assertThat(owner.lastWills).hasSize(1);

        owner.diskRecovers();
        all.until(() -> owner.lastWills.size() > 1);
        assertThat(owner.disk.orElseThrow().incarnation())
                .isEqualTo(onLastWill().incarnation());
    }

    @Test
    void aRenewedLastWillNamesTheSameIncarnation() {
        isReady();
        long named = onLastWill().incarnation();
        long sequenceNumber = onLastWill().sequenceNumber();

        all.passes(LEASE.multipliedBy(40));

        assertThat(owner.lastWills).hasSizeBetween(5, 6);
        assertThat(onLastWill().incarnation()).isEqualTo(named);
        assertThat(onLastWill().sequenceNumber()).isGreaterThan(sequenceNumber);
    }

    @Test
    void aKilledServerIsOutAsSoonAsItsLastWillIsHeard() {
        isReady();
        isKilled();

        theWillIsHeard();

        assertThat(all.until(() -> all.table().equals(FLIP_HAS_BOTH))).isLessThan(AT_ONCE);
        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    @Test
    void aServerThatHungIsDownAsSoonAsItsLastWillIsHeard() {
        isReady();
        isKilled();
        all.until(() -> isSuspectedBy("flip") && isSuspectedBy("flip2"));
        assertThat(all.table()).as("before the guard is over").hasSize(1);

        theWillIsHeard();

        assertThat(all.until(() -> all.table().equals(FLIP_HAS_BOTH))).isLessThan(AT_ONCE);
    }

    @Test
    void aRestartedServerHasAnIncarnationAboveItsLastWill() {
        isReady();
        isKilled();
        owner.starts(DRIVEN, text -> {
            throw new IllegalArgumentException("there is no other");
        });
        all.until(() -> all.table().equals(ALL_UP));

        assertThat(owner.status().incarnation().number())
                .isGreaterThan(onLastWill().incarnation());
    }

    /** R16: the last will is of the same process, so that its sequence number is not refused as a replay. */
    @Test
    void aLastWillOfAnEarlierIncarnationChangesNothing() {
        isReady();
        owner.step(new Event.DriverEnded(DRIVER));
        all.until(() -> owner.status().incarnation().number() > onLastWill().incarnation());
        all.until(() -> all.table().equals(ALL_UP));
        long before = epoch();

        theWillIsHeard();
        all.passes(Duration.ofSeconds(10));

        assertThat(epoch()).isEqualTo(before);
        assertThat(all.table()).isEqualTo(ALL_UP);
    }

    /** R17. */
    @Test
    void aServerThatLostItsDriverGoesOnAboveTheLastWill() {
        isReady();
        long named = onLastWill().incarnation();

        owner.step(new Event.DriverEnded(DRIVER));

        assertThat(owner.status().leased()).isFalse();
        assertThat(owner.runs.get(owner.runs.size() - 1).verb()).isEqualTo(Verb.DOWN);
        theWillIsHeard();
        all.until(() -> owner.status().incarnation().number() > named);
        all.until(() -> all.table().equals(ALL_UP));
        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    /** The driver may be exiting. An {@code alive} would fail, and exclude this server for good. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsAcquiredWhileTheDriverOwesTheLastWill(boolean exits) {
        isReady();
        all.cut("flip1");
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        assertThat(owner.takenBack).containsExactly(DRIVER);

        all.heal();
        all.until(() -> owner.status().leased() && all.table().size() == 1);
        all.passes(Duration.ofSeconds(1));
        assertThat(owner.held).isEmpty();

        owner.step(exits ? new Event.DriverEnded(DRIVER) : new Event.WillTakenBack(DRIVER));
        assertThat(all.table()).isEqualTo(ALL_UP);
    }

    @Test
    void aServerGoesOnWhenADriverWithoutALastWillEnds() {
        long life = owner.status().incarnation().number();

        owner.step(new Event.DriverEnded(DRIVER));
        all.passes(Duration.ofSeconds(5));

        assertThat(owner.status().incarnation().number()).isEqualTo(life);
        assertThat(all.table()).isEqualTo(ALL_UP);
    }

    /** R16: the server and its last will say the same, so both together change nothing more. */
    @Test
    void aLeavingServerUsesTheIncarnationOfItsLastWill() {
        isReady();
        long named = onLastWill().incarnation();

        owner.step(new Event.Leave());
        all.until(() -> !owner.nodeExits.isEmpty());

        assertThat(lives()).last().isEqualTo(named);
        assertThat(owner.takenBack).as("when nothing was held").containsExactly(DRIVER);
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
    }
}
