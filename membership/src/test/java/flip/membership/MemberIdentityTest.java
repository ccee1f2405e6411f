package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A member counts as gone after its last will, until it sends a newer message. */
class MemberIdentityTest {
    private static final boolean WILL = true;

    private final MemberIdentity memberIdentity = new MemberIdentity(7);

    private static Header header(long incarnation, long sequenceNumber) {
        return new Header(
                new ServerId("a"),
                7,
                incarnation,
                sequenceNumber,
                1,
                1,
                1,
                1,
                0,
                new ConfigVersion(1, 1),
                Header.Wants.OUT,
                false,
                ImmutableSet.of(),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
    }

    @Test
    void aMemberIsGoneWhileItsLastWillIsTheLatestMessage() {
        memberIdentity.update(header(3, 100), !WILL);
        memberIdentity.update(header(4, 101), WILL);

        assertThat(memberIdentity.isSilentSinceLastWill()).isTrue();

        memberIdentity.update(header(3, 99), !WILL);
        assertThat(memberIdentity.isSilentSinceLastWill())
                .as("after what was long on its way")
                .isTrue();
    }

    @Test
    void aMemberThatIsBackIsNotGoneEvenDuringItsStartSweep() {
        memberIdentity.update(header(3, 100), !WILL);
        memberIdentity.update(header(4, 101), WILL);

        memberIdentity.update(header(0, 5000), !WILL);

        assertThat(memberIdentity.isSilentSinceLastWill()).isFalse();
        assertThat(memberIdentity.incarnation().number())
                .as("its last word on its lives")
                .isEqualTo(4);
    }

    @Test
    void aMemberThatGoesOnIsNotGone() {
        memberIdentity.update(header(4, 101), WILL);

        memberIdentity.update(header(5, 102), !WILL);

        assertThat(memberIdentity.isSilentSinceLastWill()).isFalse();
    }

    /** A recovery is refused while a lost voter is heard. */
    @Test
    void aRecordedMessageIsHeardOnlyOnce() {
        memberIdentity.heardUnproven(new Moment(1), 100, false);

        memberIdentity.heardUnproven(new Moment(2), 100, false);

        assertThat(memberIdentity.heardAt()).isEqualTo(new Moment(1));
    }

    @Test
    void recordedMessagesOfManyIdentitiesGetFewAnswersAndPushNoProvenOneOut() {
        Member member = new Member(new ServerId("a"), new Moment(0));
        member.identityOrNew(1).heardProven(new Moment(1), 100);

        int answers = 0;
        for (long identity = 2; identity < 100; identity++) {
            MemberIdentity recorded = member.identityOrNew(identity);
            recorded.heardUnproven(new Moment(identity), 100, false);
            answers += recorded.lateAnswers().tryAcquire(new Moment(identity), Duration.ofSeconds(1)) ? 1 : 0;
        }

        assertThat(answers).isEqualTo(3);
        assertThat(member.identity(1).isProven()).isTrue();
    }
}
