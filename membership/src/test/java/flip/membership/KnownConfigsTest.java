package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Configurations that one server keeps. */
class KnownConfigsTest {
    private static final ClusterConfig FIRST = Files.of(5, MembershipCluster.quick(), "a", "b", "c");

    private static final Moment NOW = new Moment(0);
    private static final Moment END = NOW.plus(Duration.ofSeconds(2));

    private final KnownConfigs knownConfigs = new KnownConfigs(text -> FIRST, FIRST, Optional.empty());

    private static ClusterConfig of(long version, long digest) {
        return Files.differing(FIRST, version, digest);
    }

    private static View view(long epoch, ClusterConfig inForce) {
        ServerState up = new ServerState(new Incarnation(1, 1), ServerState.State.UP, true);
        return new View(
                1,
                1,
                epoch,
                inForce.configVersion(),
                Duration.ofSeconds(1),
                2,
                ImmutableSortedMap.of(new ServerId("a"), up, new ServerId("b"), up, new ServerId("c"), up),
                View.NONE.exclusions());
    }

    private boolean takes(ClusterConfig offered, View known) {
        boolean wanted = knownConfigs.wants(NOW, offered.configVersion(), known);
        if (wanted) {
            knownConfigs.takeCandidate(offered, known, END);
        }
        return wanted;
    }

    @Test
    void ofRivalsTheSameOneIsKeptInAnyOrder() {
        View known = view(1, FIRST);

        assertThat(takes(of(5, 9), known)).as("not newer").isFalse();
        assertThat(takes(of(6, 2), known)).isTrue();
        assertThat(takes(of(6, 1), known)).isFalse();
        assertThat(takes(of(6, 3), known)).isTrue();

        assertThat(knownConfigs.candidateText()).isEqualTo(of(6, 3).text());
        assertThat(knownConfigs.find(new ConfigVersion(6, 2))).isEmpty();
    }

    /** I14: the candidate may be chosen, and this voter may be the last that has its text. */
    @Test
    void aVoterKeepsWhatItAgreedToUntilTheNextView() {
        takes(of(6, 1), view(1, FIRST));
        knownConfigs.pin();

        assertThat(takes(of(7, 1), view(1, FIRST))).isFalse();

        knownConfigs.learned(view(2, FIRST));
        assertThat(knownConfigs.candidateText()).isEmpty();
        assertThat(takes(of(7, 1), view(2, FIRST))).isTrue();
    }

    @Test
    void aCandidateWhoseTimeIsOverGetsNoVoteButCanComeIntoForce() {
        takes(of(6, 1), view(1, FIRST));

        assertThat(knownConfigs.candidate(END)).isEmpty();
        assertThat(knownConfigs.isCandidateStuck(END)).isTrue();

        knownConfigs.learned(view(2, of(6, 1)));
        assertThat(knownConfigs.latest()).isEqualTo(of(6, 1));
        assertThat(knownConfigs.isCandidateStuck(END)).isFalse();
    }

    @Test
    void aRefusedVersionIsRememberedForAWhile() {
        for (long digest = 0; digest < 100; digest++) {
            knownConfigs.refused(new ConfigVersion(6, digest));
        }

        assertThat(knownConfigs.isRefused(new ConfigVersion(6, 99))).isTrue();
        assertThat(knownConfigs.isRefused(new ConfigVersion(6, 92))).isTrue();
        assertThat(knownConfigs.isRefused(new ConfigVersion(6, 91))).isFalse();
    }

    @Test
    void aDocumentThatFitsNoFrameIsRefused() {
        String text = "€".repeat(ClusterConfig.MAX_BYTES / 3 + 1);

        assertThatThrownBy(() -> new ClusterConfig(
                        6, 1, 2, FIRST.roster(), FIRST.timing(), text, FIRST.configVersion(), FIRST.witness()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** A file of the same version may be one that the cluster has refused. */
    @ParameterizedTest
    @CsvSource({"4, false", "5, false", "6, true"})
    void aRecoveryFormsWithTheFileOnlyIfItsVersionIsHigher(long version, boolean isFileUsed) {
        RecoveryOrder order = new RecoveryOrder(
                ImmutableSortedSet.of(new ServerId("b"), new ServerId("c")), ImmutableList.of(1L), 9, Duration.ZERO);
        PersistentState state =
                StateTracker.fresh(new SplittableRandom(1), FIRST.text(), PossibleHoldings.NOTHING, order);
        ClusterConfig file = of(version, 77);

        assertThat(new KnownConfigs(text -> FIRST, file, Optional.of(state)).latest())
                .isEqualTo(isFileUsed ? file : FIRST);
    }
}
