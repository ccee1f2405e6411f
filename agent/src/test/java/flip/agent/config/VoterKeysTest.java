package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.json.Problem;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Changes of the voters that a running cluster does not accept. */
class VoterKeysTest {
    private static final String FILE =
            """
            {"id": "a", "key": "a secret that is long enough", "version": 2, "quorum": 2,
             "servers": {
               "a": {"ip": "10.0.0.1", "port": 2200, "systems": ["ip"]},
               "b": {"ip": "10.0.0.2", "port": 2200},
               "c": {"port": 2200, "ip": "10.0.0.3"}},
             "cluster": {"system": {"ip":
               {"alive": "ip_up", "down": "ip_down", "config": {"interface": "eth0"}, "data": ["10.0.0.9"]}}}}
            """;

    private static List<String> unlike(String text) {
        return unlike(view(), text);
    }

    private static List<String> unlike(View view, String text) {
        Settings read = Fixtures.accepted(text, new LocalIdSource.Named("a"));
        return VoterKeys.unlike(view, Path.of("flip.json"), read.catalog().configuration()).stream()
                .map(Problem::line)
                .toList();
    }

    private static View view() {
        ServerState up = new ServerState(new Incarnation(1, 1), ServerState.State.UP, true);
        return new View(
                1,
                1,
                9,
                new ConfigVersion(1, 1),
                Duration.ofSeconds(2),
                2,
                ImmutableSortedMap.of(
                        new ServerId("a"), up, new ServerId("b"), up, new ServerId("c"), up),
                View.NONE.exclusions());
    }

    @Test
    void aNewServerThatDoesNotVoteIsAccepted() {
        assertThat(unlike(FILE)).isEmpty();
        assertThat(
                        unlike(
                                FILE.replace(
                                        "\"b\": {",
                                        "\"n\": {\"ip\": \"10.0.0.4\", \"port\": 2200, \"voter\":"
                                                + " false}, \"b\": {")))
                .isEmpty();
    }

    @Test
    void anotherQuorumIsNamedWithTheRightOne() {
        assertThat(unlike(FILE.replace("\"quorum\": 2", "\"quorum\": 3")))
                .containsExactly(
                        "flip.json: error: $.quorum: the quorum of a running cluster cannot change"
                                + " from 2 (Write \"quorum\": 2.)");
    }

    @Test
    void aNewAnOldAndAMissingVoterAreNamed() {
        assertThat(
                        unlike(
                                FILE.replace("\"b\": {", "\"d\": {")
                                        .replace("10.0.0.3\"", "10.0.0.3\", \"voter\": false")))
                .containsExactly(
                        "flip.json: error: $.servers.c.voter: c must stay a voter while the"
                                + " cluster runs (Write \"voter\": true.)",
                        "flip.json: error: $.servers.d.voter: no server can become a voter while"
                                + " the cluster runs (Write \"voter\": false.)",
                        "flip.json: error: $.servers.b: b must stay a voter while the"
                                + " cluster runs (Leave it in the file.)");
    }

    /** Lost voters may stay in the file, or be left out for good. */
    @Test
    void afterARecoveryTheLostMayBeVotersOrMissing() {
        View view =
                new View(
                        2,
                        1,
                        1_000_009,
                        new ConfigVersion(1, 1),
                        Duration.ofSeconds(2),
                        1,
                        new ServerStates(
                                ImmutableSortedMap.of(
                                        new ServerId("a"),
                                        new ServerState(
                                                new Incarnation(1, 1),
                                                ServerState.State.UP,
                                                true))),
                        View.NONE.exclusions(),
                        new RecoveryHistory(
                                ImmutableList.of(1L),
                                ImmutableSortedSet.of(new ServerId("b"), new ServerId("c"))));
        String alone =
                FILE.replace("\"quorum\": 2", "\"quorum\": 1")
                        .replaceAll(",\\s*\"[bc]\": \\{[^}]*}", "");

        assertThat(unlike(view, FILE)).isEmpty();
        assertThat(unlike(view, alone)).isEmpty();
        assertThat(unlike(view, FILE.replace("\"b\": {", "\"d\": {")))
                .singleElement()
                .asString()
                .contains("$.servers.d.voter");
    }
}
