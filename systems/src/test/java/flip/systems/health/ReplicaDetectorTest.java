package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.systems.catalog.HealthCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each letter is a try: O and o of the ordinary check, R and r of the role check. A capital passes, and t is a timeout
 * of the role check.
 */
class ReplicaDetectorTest {
    private static final HealthCheck ORDINARY = check("ready");
    private static final HealthCheck ROLE = check("primary").with(true, 0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OrOr         | true  | a replica
            rrrOOOr      | false | a primary ends its crash recovery while a try of the role check runs
            oorOOOOR     | false | the ordinary check notices the end of a crash recovery first
            ORORrrrrr    | false | the role check notices the stop of a primary first
            ORORrrrO     | false | a primary restarts between two tries of the ordinary check
            OROtOtOtOt   | false | a primary is overloaded
            OROrOrOr     | true  | a primary is demoted without a restart
            OrOrOR       | true  | a replica is promoted, and its role check is still rising
            OrOrorO      | true  | a replica misses one try
            OrOrooorOO   | false | a replica has been down, and may have other data now
            """)
    void onlyAServiceThatRunsWhileItFailsTheRoleCheckIsALiveReplica(String tries, boolean isLive, String story) {
        assertThat(isLiveAfter(List.of(ORDINARY, ROLE), tries)).as(story).isEqualTo(isLive);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "t, false", "r, true"})
    void withoutAnOrdinaryCheckOneAnswerOfTheRoleCheckDecides(String tries, boolean isLive) {
        assertThat(isLiveAfter(List.of(ROLE), tries)).isEqualTo(isLive);
    }

    private static boolean isLiveAfter(List<HealthCheck> checks, String tries) {
        SystemHealth health = new SystemHealth();
        health.configure(checks, true);
        Moment now = new Moment(0);
        for (int at = 0; at < tries.length(); at++) {
            char each = tries.charAt(at);
            health.probed(
                    now,
                    (Character.toLowerCase(each) == 'o' ? ORDINARY : ROLE).id(),
                    Character.isUpperCase(each) ? Optional.empty() : Optional.of("no"),
                    each == 't');
        }
        return health.report(now).withRole(health.role()).isLiveReplica();
    }

    private static HealthCheck check(String name) {
        Duration second = Duration.ofSeconds(1);
        return new HealthCheck(
                HealthCheck.Kind.PROCESS, ImmutableList.of(name), true, second, second, 2, 3, Fitness.UNFIT);
    }
}
