package flip.systems.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Views in a row, each with one letter for a, b and c: P is a primary, R a live replica, and a dot is a server that is
 * down. O is a primary that reports an overdue switchover.
 */
class StalePrimariesTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final HealthCheck ROLE = new HealthCheck(
                    HealthCheck.Kind.PROCESS, ImmutableList.of("primary"), true, SECOND, SECOND, 1, 1, Fitness.UNFIT)
            .with(true, 0);

    private ClusterSpec document = document(0, NAMES);
    private View view = Given.view(1, document);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .P.                 | b | ''  | the first primary of a new cluster
            PP.                 | a | b   | a new cluster with two primaries
            PR. .R. .P. PP.     | b | a   | the former primary returns
            PR. .P. ... P..     | ''| a   | it returns while its successor is away
            PR. .P. RP. R.. P.. | a | b   | it is rebuilt, and promoted after the next crash
            PR. PP. RP.         | b | ''  | a switchover with two primaries
            PR. PP. .P. PP. P.. | ''| a   | the old primary was stopped in that switchover, and starts again
            P.. ... P..         | a | ''  | the owner restarts
            .P. ... PP.         | b | a   | the owner returns together with a preferred server
            PR. ... .P.         | b | a   | a replica was promoted while all were down
            P.. ... .P. ... P.. | a | ''  | a cold standby fails over and back
            PRR PR. PRP .RP     | ''| c   | a replica returns as a primary beside the owner
            PR. PP. OP. .P.     | ''| b   | a failover was called off, and the owner's agent restarts
            PR. PP. OP. .P. PP. | a | b   | the owner returns after that
            PR. PP. O.. ... .P. | ''| b   | the second primary crashes as its time ends
            PR. PP. OP. PR. RP. | b | ''  | it is rebuilt, and the next switchover is quick
            PRR PPR OPP PPP .PP | c | a b | a third server is promoted as the time of the second ends
            PR. .P. ... R.. P.. | ''| a   | a stale server becomes a replica while there is no primary
            PR. .P. .R. RR. PR. | ''| a   | it becomes a replica while the last owner is one, too
            PR. .P. R.. RP.     | b | ''  | the owner returns, and finds it a replica
            PRR .PR R.R R.P     | c | b   | another replica is promoted, and finds it a replica
            """)
    void theAddressGoesOnlyToAPrimaryThatIsNotStale(String views, String owner, String stale, String story) {
        Stream.of(views.split(" ")).forEach(it -> place(document, it));

        assertThat(Placement.allOwners(spec(), view)).as(story).containsExactlyElementsOf(ids(owner));
        assertThat(Primaries.stale(spec(), view)).as(story).containsExactlyElementsOf(ids(stale));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PR. .R. .P. .R. PR. | a | a switchover and back, while the agent of a is stopped
            PR. .P. PP.         | b | the owner keeps the address while a preferred server passes too
            PR. .P. PP. PR.     | a | the address moves once only the other server passes
            """)
    void anAuthoritativeRoleCheckMakesNobodyStale(String views, String owner, String story) {
        ClusterSpec authoritative = document(1, NAMES, ROLE.asAuthoritative());

        Stream.of(views.split(" ")).forEach(it -> place(authoritative, it));

        assertThat(Placement.allOwners(spec(), view)).as(story).containsExactlyElementsOf(ids(owner));
        assertThat(Primaries.stale(spec(), view)).as(story).isEmpty();
    }

    @Test
    void aMarkEndsWhenTheRoleCheckBecomesAuthoritative() {
        Stream.of("PR.", ".P.", "PR.").forEach(it -> place(document, it));
        assertThat(Placement.allOwners(spec(), view)).isEmpty();

        place(document(1, NAMES, ROLE.asAuthoritative()), "PR.");

        assertThat(Placement.allOwners(spec(), view)).containsExactly(Given.id("a"));
    }

    /** That version neither notes that a was a live replica, nor removes the mark. */
    @Test
    void aMarkThatVersionOneHasCopiedNoLongerCounts() {
        Stream.of("PR.", ".P.").forEach(it -> place(document, it));
        assertThat(Primaries.stale(spec(), view)).containsExactly(Given.id("a"));

        view = facts(document, "RP.").with(view.owners());
        view = facts(document, "PP.").with(view.owners());
        place(document, "PR.");

        assertThat(Placement.allOwners(spec(), view)).containsExactly(Given.id("a"));
    }

    /** Version 2.0 carries the owner's report into a view, but marks nobody. */
    @Test
    void aReportThatAnOlderProposerHasIgnoredCountsWhenTheOwnerGoes() {
        Stream.of("PR.", "PP.").forEach(it -> place(document, it));
        view = facts(document, "OP.").with(view.owners());

        place(document, ".P.");

        assertThat(Placement.allOwners(spec(), view)).isEmpty();
    }

    @Test
    void theMarkStaysWithItsServerWhenAnotherOneLeavesTheSystem() {
        Stream.of("RPR", "R.P", "RPP").forEach(it -> place(document, it));

        place(document(1, List.of("b", "c")), "RPP");

        assertThat(Primaries.stale(spec(), view)).containsExactly(Given.id("b"));
    }

    private void place(ClusterSpec next, String letters) {
        View facts = facts(next, letters);
        view = facts.with(PlacementRules.place(document, view, next, facts));
        document = next;
    }

    private View facts(ClusterSpec under, String letters) {
        Map<ServerId, ServerConditions> conditions = new TreeMap<>();
        for (int at = 0; at < NAMES.size(); at++) {
            if (letters.charAt(at) != '.') {
                HealthCondition health = HealthCondition.FIT
                        .withRole(letters.charAt(at) == 'R' ? ServiceRole.STANDBY : ServiceRole.PRIMARY)
                        .with(HealthCondition.Flag.SWITCHOVER_OVERDUE, letters.charAt(at) == 'O');
                conditions.put(
                        Given.id(NAMES.get(at)),
                        new ServerConditions(
                                ImmutableSortedMap.of("ip", health), ImmutableSortedSet.of(), ImmutableSortedSet.of()));
            }
        }
        String[] up = conditions.keySet().stream().map(ServerId::value).toArray(String[]::new);
        return Given.view(view.epoch() + 1, under, up).with(ImmutableSortedSet.of(), conditions);
    }

    private SystemSpec spec() {
        return Objects.requireNonNull(document.systems().get("ip"));
    }

    private static List<ServerId> ids(String names) {
        return names.isEmpty()
                ? List.of()
                : Stream.of(names.split(" ")).map(Given::id).toList();
    }

    private static ClusterSpec document(int version, List<String> carriers) {
        return document(version, carriers, ROLE);
    }

    private static ClusterSpec document(int version, List<String> carriers, HealthCheck role) {
        return Given.clusterSpec(
                version,
                NAMES.stream().map(Given::server).toList(),
                Given.spec(carriers, "x")
                        .with(Supervision.of(ImmutableList.of(role), false, FailbackPolicy.IMMEDIATE, Program.NONE)));
    }
}
