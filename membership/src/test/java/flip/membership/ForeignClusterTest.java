package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server comes from a cluster with version 12 to one with version 1, and the same key. */
@Tag("slow")
class ForeignClusterTest {
    private static final Duration LONG = Duration.ofSeconds(5);
    private static final ClusterConfig FIRST = Files.of(1, MembershipCluster.quick(), "a", "b", "c", "n");
    private static final ClusterConfig TWELFTH = Files.of(12, MembershipCluster.quick(), "a", "b", "c", "n");
    private static final ClusterConfig WITH_X = Files.of(2, MembershipCluster.quick(), "a", "b", "c", "n", "x");

    private final MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c", "n");

    /** Only the disk of n is left of the old cluster. */
    private void loseTheOldCluster() {
        cluster.start("a", "b", "c", "n").runFor(LONG);
        cluster.offers("n", TWELFTH);
        cluster.runFor(LONG);
        assertThat(version("a")).isEqualTo(12);
        cluster.crash("a", "b", "c", "n")
                .loseDisk("a")
                .loseDisk("b")
                .loseDisk("c")
                .file("n", FIRST);
    }

    private long version(String of) {
        return cluster.get(of).view().configVersion().version();
    }

    @Test
    void theConfigurationOnItsDiskHasNoEffect() {
        loseTheOldCluster();
        cluster.start("a", "b", "c").runFor(LONG);

        cluster.start("n").runFor(LONG);

        assertThat(version("a")).isEqualTo(1);
        assertThat(cluster.isLeased("n")).isTrue();
        assertThat(cluster.noticesWith("runs in another cluster")).isEmpty();
    }

    @Test
    void itHasNoEffectOnAClusterThatFormsBesideIt() {
        loseTheOldCluster();

        cluster.start("n", "a", "b", "c").runFor(LONG);

        assertThat(version("a")).isEqualTo(1);
    }

    @Test
    void withItsOldFileTheServerStaysOutAndSaysWhatToDo() {
        loseTheOldCluster();
        cluster.start("a", "b", "c").runFor(LONG);

        cluster.file("n", TWELFTH).start("n").runFor(LONG);

        assertThat(version("a")).isEqualTo(1);
        assertThat(cluster.isRunning("n")).isFalse();
        assertThat(cluster.noticesWith("would replace their version 1: copy their flip.json"))
                .hasSize(1);
    }

    /** The server x was the only voter of its cluster. The healthy one has added it since. */
    private void addAFormerSoleVoter() {
        cluster.file("x", Files.of(12, MembershipCluster.quick(), "x"))
                .start("x")
                .runFor(LONG);
        cluster.crash("x").start("a", "b", "c").runFor(LONG);
        cluster.offers("a", WITH_X);
        cluster.runFor(LONG).file("x", WITH_X);
    }

    @Test
    void aServerThatIsAQuorumAloneNeverRunsItsOldCluster() {
        addAFormerSoleVoter();

        cluster.start("x").runUntil(() -> cluster.isRunning("x") && cluster.isLeased("x"));

        assertThat(cluster.get("x").view().clusterId())
                .isEqualTo(cluster.get("a").view().clusterId());
        assertThat(cluster.noticesWith("x starts anew: a quorum of the voters belongs"))
                .hasSize(1);
    }

    /** The file may be an old one, with voters that were removed. */
    @Test
    void aServerThatHearsNoVoterOfItsFileRunsItsOwnCluster() {
        addAFormerSoleVoter();
        cluster.crash("a", "b", "c");

        cluster.start("x").runFor(Duration.ofSeconds(1));

        assertThat(cluster.isLeased("x")).isTrue();
        assertThat(version("x")).isEqualTo(12);
    }

    @Test
    void aServerThatHasALeaseStaysInItsCluster() {
        addAFormerSoleVoter();
        cluster.crash("a", "b", "c").start("x").runFor(LONG);

        cluster.start("a", "b", "c").runFor(LONG);

        assertThat(version("x")).isEqualTo(12);
        assertThat(cluster.noticesWith("x runs in another cluster")).hasSize(3);
    }

    /** The cluster shrinks to a, whose file stays. The others then form a cluster without a. */
    private long reuseRemovedVoters() {
        cluster.start("a", "b", "c").runFor(LONG);
        cluster.offers("b", Files.of(2, MembershipCluster.quick(), "a", "b"));
        cluster.runFor(LONG).offers("b", Files.of(3, MembershipCluster.quick(), "a"));
        cluster.runFor(LONG).crash("a", "b", "c");
        for (String server : List.of("b", "c")) {
            cluster.loseDisk(server).file(server, FIRST).start(server);
        }
        cluster.runFor(LONG).recover("b", "a");
        cluster.runFor(LONG);
        assertThat(cluster.isLeased("b")).isTrue();
        return cluster.get("b").view().clusterId();
    }

    @Test
    void removedVotersOfAnOldFileDrawNoServerIntoTheirCluster() {
        long theirs = reuseRemovedVoters();

        cluster.start("a").runFor(LONG);

        assertThat(cluster.get("a").view().clusterId()).isNotEqualTo(theirs);
        assertThat(version("a")).isEqualTo(3);
        assertThat(cluster.isLeased("a")).isTrue();
    }

    @Test
    void twoClustersThatARecoveryHasFoundedDoNotReplaceEachOther() {
        cluster.cutBoth("c", "a").cutBoth("c", "b").start("a", "b", "c").runFor(LONG);
        cluster.recover("c", "a", "b");
        cluster.recover("a", "c");
        long trial = cluster.runFor(LONG).get("c").view().clusterId();
        long production = cluster.get("a").view().clusterId();

        cluster.heal().runFor(LONG);

        assertThat(cluster.get("a").view().clusterId()).isEqualTo(production);
        assertThat(cluster.get("c").view().clusterId()).isEqualTo(trial);
        assertThat(cluster.noticesWith("c runs in another cluster")).hasSize(2);
    }

    /** A header names the view on the sender's disk, so a server can report its lease before it reports its cluster. */
    @Test
    void aServerThatIsSlowToStoreTheFirstViewIsInNoOtherCluster() {
        cluster.start("a", "b", "c").runUntil(() -> isOnDisk("c", PersistentState::accepted));
        cluster.fullDisks.add("c");

        cluster.runFor(LONG);

        assertThat(isOnDisk("c", PersistentState::knownView)).isFalse();
        assertThat(cluster.noticesWith("runs in another cluster")).isEmpty();
    }

    private boolean isOnDisk(String server, Function<PersistentState, View> view) {
        PersistentState state = cluster.disks.get(server);
        return state != null && view.apply(state).isFormed();
    }

    @Test
    void twoClustersThatEachHaveAQuorumBothWarn() {
        cluster.start("a", "b", "c").runFor(LONG).crash("a", "b").runFor(LONG);
        cluster.recover("c", "a", "b");
        cluster.runFor(LONG).crash("c").loseDisk("a").loseDisk("b");
        cluster.start("a", "b").runFor(LONG).recover("a", "c");
        cluster.runFor(LONG);
        assertThat(cluster.noticesWith("runs in another cluster")).isEmpty();

        cluster.start("c").runFor(LONG);

        assertThat(cluster.noticesWith("c runs in another cluster")).hasSize(2);
        assertThat(cluster.noticesWith("runs in another cluster")).hasSize(3);
    }

    @Test
    void aServerThatMeetsNoQuorumOfTheOtherClusterSaysWhereItIsFrom() {
        loseTheOldCluster();
        cluster.start("a", "b", "c").runFor(LONG).crash("b", "c");

        cluster.start("n").runFor(LONG);

        assertThat(cluster.get("n").waitingFor().orElseThrow()).contains("belongs to a different cluster");
    }

    /** The voter a loses its disk, and has a file from the time when it was alone. */
    private void loseADiskAndKeepAnOldFile() {
        cluster.start("a", "b", "c").runFor(LONG).offers("a", TWELFTH);
        cluster.runFor(LONG).crash("a").loseDisk("a").runFor(LONG);
        cluster.file("a", Files.of(1, MembershipCluster.quick(), "a"));
    }

    @Test
    void anEmptyDiskWithAnOldFileJoinsTheClusterThatItHears() {
        loseADiskAndKeepAnOldFile();

        cluster.start("a").runFor(LONG);

        assertThat(cluster.get("a").view()).isEqualTo(cluster.get("b").view());
        assertThat(cluster.isLeased("a")).isTrue();
    }

    @Test
    void oneAnswerOfAClusterPreventsASecondOne() {
        loseADiskAndKeepAnOldFile();

        cluster.cutBoth("a", "c").start("a").runFor(LONG).cutBoth("a", "b").runFor(LONG);

        assertThat(cluster.get("a").view().isFormed()).isFalse();
        assertThat(cluster.get("a").waitingFor().orElseThrow()).startsWith("b runs in a cluster");
    }

    /** I3: flip itself had emptied the disk, and then formed a cluster from the old file. */
    @Test
    void aServerThatIsCutOffWhileItSwitchesFormsNoCluster() {
        cluster.start("a", "b", "c").runFor(LONG).crash("a", "c").runFor(LONG);
        cluster.recover("b", "a", "c");
        cluster.runFor(LONG)
                .file("a", Files.of(1, MembershipCluster.quick(), "a"))
                .start("a");
        cluster.runUntil(() -> !cluster.noticesWith("a starts anew").isEmpty());

        cluster.cutBoth("a", "b").runFor(LONG);

        assertThat(cluster.isLeased("a")).isFalse();
        cluster.heal().runFor(LONG);
        assertThat(cluster.get("a").view()).isEqualTo(cluster.get("b").view());
        assertThat(cluster.isLeased("a")).isTrue();
    }

    /** Such packets may be recorded ones, so they count only while they come. */
    @Test
    void aClusterThatIsOnlyHeardDelaysASecondOne() {
        loseADiskAndKeepAnOldFile();

        cluster.cut("a", "b").cut("a", "c").start("a").runFor(LONG);

        assertThat(cluster.get("a").view().isFormed()).isFalse();
        assertThat(cluster.crash("b", "c").runFor(LONG).isLeased("a")).isTrue();
    }
}
