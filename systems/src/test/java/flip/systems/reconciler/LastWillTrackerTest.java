package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.UnreleasedData;
import flip.systems.catalog.ResourceAgent;
import flip.systems.event.LastWillMessages;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Rules for handing over the last will, and for taking it back. */
class LastWillTrackerTest {
    private static final ResourceAgent SCRIPTS = new ResourceAgent.Scripts("ip_up", "ip_down");
    private static final ResourceAgent DRIVER = new ResourceAgent.Driver("d");
    private static final ResourceAgent OTHER = new ResourceAgent.Driver("e");
    private static final Duration PERIOD = Duration.ofMillis(1500);
    private static final Moment NOW = at(1000);

    private final LastWillTracker will = new LastWillTracker();

    /** Numbers below this one look like those of a replay. */
    private long oldBelow;

    private LastWillTracker.NextAction due(Moment now, long epoch, ResourceAgent... held) {
        return due(now, true, epoch, held);
    }

    private LastWillTracker.NextAction due(Moment now, boolean whole, long epoch, ResourceAgent... held) {
        return will.due(now, Set.of(held), whole, epoch, number -> number < oldBelow);
    }

    private void handOver() {
        will.ready("d");
        assertThat(made(3, 100)).map(LastWillMessages::driver).contains("d");
    }

    /** Makes a last will whose messages begin with this number. */
    private Optional<LastWillMessages> made(long epoch, long sequenceNumber) {
        return will.made(
                NOW,
                Set.of(DRIVER),
                epoch,
                PERIOD,
                ImmutableSortedMap.of(id("b"), message(sequenceNumber), id("c"), message(sequenceNumber + 1)));
    }

    private static Message message(long sequenceNumber) {
        Header header = new Header(
                id("a"),
                1,
                1,
                sequenceNumber,
                1,
                1,
                1,
                1,
                1,
                new ConfigVersion(1, 1),
                Header.Wants.OUT,
                false,
                ImmutableSet.of(),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
        return new Message(header, new Message.LastWill());
    }

    @Test
    void onlyAReadyDriverThatHoldsEverythingGetsTheLastWill() {
        assertThat(due(NOW, 3, DRIVER)).as("not ready").isEqualTo(LastWillTracker.NextAction.NOTHING);

        will.ready("d");
        will.ready("e");

        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.HAND_OVER);
        assertThat(due(NOW, 3, DRIVER, OTHER)).isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(due(NOW, 3, DRIVER, SCRIPTS)).isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(due(NOW, 3)).as("nothing is held").isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(due(NOW, false, 3, DRIVER))
                .as("something is on its way down, perhaps of an earlier process")
                .isEqualTo(LastWillTracker.NextAction.NOTHING);
    }

    @Test
    void theLastWillIsRenewedEachPeriodAndForEachView() {
        handOver();

        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(due(NOW, 4, DRIVER)).isEqualTo(LastWillTracker.NextAction.HAND_OVER);
        assertThat(will.wakeAt()).isEqualTo(NOW.plus(PERIOD));
        assertThat(due(NOW.plus(PERIOD), 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.HAND_OVER);
    }

    @Test
    void theDriverKeepsTheLastWillDuringARelease() {
        handOver();

        assertThat(due(NOW, false, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.NOTHING);
    }

    @Test
    void theLastWillIsRenewedBeforeItLooksLikeAReplay() {
        handOver();

        oldBelow = 101;

        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.HAND_OVER);
        assertThat(made(3, 700)).isPresent();
        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.NOTHING);
    }

    @Test
    void theLastWillStaysWhenNoNewOneCanBeMade() {
        handOver();
        Moment later = NOW.plus(PERIOD);

        assertThat(will.made(later, Set.of(DRIVER), 3, PERIOD, ImmutableSortedMap.of()))
                .isEmpty();

        assertThat(will.allows(SCRIPTS)).isFalse();
        assertThat(will.wakeAt()).isEqualTo(later.plus(PERIOD));
    }

    @Test
    void theLastWillIsTakenBackBeforeAnotherToolAcquiresData() {
        assertThat(will.allows(SCRIPTS)).isTrue();
        handOver();

        assertThat(will.allows(DRIVER)).isTrue();
        assertThat(will.allows(OTHER)).isFalse();
        assertThat(will.allows(SCRIPTS)).isFalse();
        assertThat(due(NOW, 3, DRIVER, SCRIPTS)).isEqualTo(LastWillTracker.NextAction.TAKE_BACK);
        assertThat(will.takeBack()).isEqualTo("d");
        assertThat(due(NOW, 4, DRIVER, SCRIPTS)).as("asked").isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(will.allows(SCRIPTS)).as("not answered").isFalse();
        assertThat(will.takenBack("e")).isFalse();
        assertThat(will.takenBack("d")).isTrue();
        assertThat(will.allows(SCRIPTS)).isTrue();
    }

    /** R19. */
    @Test
    void theLastWillIsTakenBackAfterAFailedRunOfItsDriver() {
        handOver();

        will.failed(SCRIPTS);
        will.failed(OTHER);
        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.NOTHING);

        will.failed(DRIVER);
        assertThat(due(NOW, 3, DRIVER)).isEqualTo(LastWillTracker.NextAction.TAKE_BACK);
        assertThat(will.takeBack()).isEqualTo("d");
        assertThat(due(NOW, 4, DRIVER)).as("asked").isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(will.takenBack("d")).isTrue();
        assertThat(due(NOW, false, 4, DRIVER))
                .as("until that is lowered")
                .isEqualTo(LastWillTracker.NextAction.NOTHING);
        assertThat(due(NOW, 4, DRIVER)).isEqualTo(LastWillTracker.NextAction.HAND_OVER);
        assertThat(made(4, 100)).isPresent();
        assertThat(due(NOW, 4, DRIVER)).as("that is over").isEqualTo(LastWillTracker.NextAction.NOTHING);
    }

    @Test
    void theLastWillIsTakenBackWhenNothingIsHeld() {
        handOver();

        assertThat(due(NOW, 3)).isEqualTo(LastWillTracker.NextAction.TAKE_BACK);
    }

    @Test
    void aDriverThatEndsMayHaveSentTheLastWill() {
        handOver();
        will.ready("e");

        assertThat(will.ended("e")).isFalse();
        assertThat(will.ended("d")).isTrue();
        assertThat(will.ended("d")).as("its next process had none").isFalse();
        assertThat(will.allows(SCRIPTS)).isTrue();
        assertThat(due(NOW, 3, DRIVER)).as("not ready again").isEqualTo(LastWillTracker.NextAction.NOTHING);
    }

    @Test
    void aDriverThatEndsBeforeItReturnsTheLastWillMayHaveSentIt() {
        handOver();
        assertThat(will.takeBack()).isEqualTo("d");

        assertThat(will.ended("d")).isTrue();
        assertThat(will.takenBack("d")).as("of nobody any more").isFalse();
    }
}
