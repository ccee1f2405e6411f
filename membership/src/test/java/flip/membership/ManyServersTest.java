package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clusters of tens and of hundreds of servers. */
final class ManyServersTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int NEW_SERVERS = 252;

    /** Makes a configuration with the three voters, and with servers that no earlier version has. */
    private static ClusterConfig version(int version) {
        String[] ids = Stream.concat(
                        Stream.of("a", "b", "c"),
                        IntStream.range(0, NEW_SERVERS).mapToObj(number -> "n" + version + "-" + number))
                .toArray(String[]::new);
        return Files.of(version, MembershipCluster.quick(), ids);
    }

    /** A view remembers every server that was ever configured, so there is a limit. */
    @Test
    @Tag("extras")
    void aConfigurationWithTooManyServersForAViewIsRefusedWithAReason() {
        MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");
        cluster.start("a", "b", "c").runFor(SECOND);
        for (int version = 2; version <= 5; version++) {
            int expected = version;
            cluster.offers("b", version(version));
            cluster.runUntil(() -> cluster.get("c").view().configVersion().version() == expected);
            cluster.runFor(SECOND);
        }
        View full = cluster.get("a").view();
        assertThat(full.serverStates()).hasSize(3 + 4 * NEW_SERVERS);

        cluster.offers("b", version(6));
        cluster.runFor(SECOND);

        assertThat(cluster.get("a").view()).isEqualTo(full);
        assertThat(cluster.noticesWith("more than 1020 servers would have been configured"))
                .hasSize(1);

        cluster.offers("b", Files.differing(version(5), 7, 77));
        cluster.runUntil(() -> cluster.get("c").view().configVersion().version() == 7);
        assertThat(cluster.get("a").view().serverStates().keySet())
                .isEqualTo(full.serverStates().keySet());
    }

    /** Each view makes the others' newest view an old one. That must not send them back. */
    @Test
    void newServersComeInTogether() {
        String[] ids = Stream.concat(
                        Stream.of("a", "b", "c"), IntStream.range(0, 30).mapToObj(number -> "n" + number))
                .toArray(String[]::new);
        MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), ids);
        cluster.start(ids);

        cluster.runUntil(
                () -> Stream.of(ids).allMatch(id -> cluster.get("a").view().isUp(new ServerId(id))));

        assertThat(cluster.get("a").view().epoch()).isLessThan(10);
    }

    /** 45 such servers kept five voters from forming their cluster for 20 s. */
    @Test
    void aServerWithoutAVoteRepeatsNoPingBeforeTheClusterIsFormed() {
        MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c", "n");
        Set<Message> sent = new HashSet<>();
        cluster.lose(letter -> {
            sent.add(letter.message());
            return true;
        });

        cluster.start("n").runFor(MembershipCluster.quick().gossipInterval().multipliedBy(20));

        assertThat(sent).hasSizeBetween(3 * 20, 3 * 24);
    }
}
