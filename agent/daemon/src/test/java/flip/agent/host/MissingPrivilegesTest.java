package flip.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.Problem;
import flip.agent.os.NetworkCapability;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MissingPrivilegesTest {
    private static final List<NetworkCapability> RAW = List.of(NetworkCapability.CAP_NET_RAW);

    @Test
    void aHostThatCannotAnnounceSaysSoAndComesLast() {
        MissingPrivileges missing = new MissingPrivileges(RAW, Set.of("ip"));
        String reason = "this host cannot announce addresses: its agent lacks CAP_NET_RAW";

        assertThat(missing.problems()).extracting(Problem::message).containsExactly(reason);
        assertThat(missing.findings(Set.of()).values())
                .containsExactly(new Event.Checked("ip", Fitness.FALLING, reason));
        assertThat(missing.findings(Set.of("ip")).values())
                .containsExactly(new Event.Checked("ip", Fitness.AVOIDED, reason));
    }

    @Test
    void aWitnessNeedsNoPrivilege() {
        assertThat(new MissingPrivileges(RAW, Set.of()).problems()).isEmpty();
    }

    @Test
    void rootIsNotAvoided() {
        assertThat(new MissingPrivileges(List.of(), Set.of("ip")).findings(Set.of()))
                .isEmpty();
    }
}
