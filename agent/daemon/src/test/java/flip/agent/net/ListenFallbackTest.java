package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Where a server listens that hears nobody. */
class ListenFallbackTest {
    private static final long TIMEOUT = ListenFallback.TIMEOUT.toNanos();
    private static final Server FORMER = at(2200);
    private static final Server AGREED = at(2201);

    private static Server at(int port) {
        return new Server(new ServerId("a"), "10.0.0.1", port, Server.LAST, true);
    }

    @Test
    void theFormerPortIsTriedInTurnUntilTheNewOneHasWorked() {
        ListenFallback fallback = new ListenFallback(Optional.empty(), 0);
        fallback.select(FORMER, 0);

        assertThat(fallback.select(AGREED, TIMEOUT)).isEqualTo(AGREED);
        assertThat(fallback.select(AGREED, 2 * TIMEOUT)).isEqualTo(FORMER);
        assertThat(fallback.select(AGREED, 3 * TIMEOUT)).isEqualTo(AGREED);

        fallback.heard(3 * TIMEOUT);
        assertThat(fallback.select(AGREED, 9 * TIMEOUT)).isEqualTo(AGREED);
    }

    @Test
    void thePortOfANewerFileIsKeptWhileServersAreHeardThere() {
        ListenFallback fallback = new ListenFallback(Optional.of(Roster.of(List.of(at(2202)))), 0);

        assertThat(fallback.select(AGREED, 0)).isEqualTo(AGREED);
        assertThat(fallback.select(AGREED, TIMEOUT)).isEqualTo(at(2202));
        fallback.heard(2 * TIMEOUT - 1);
        assertThat(fallback.select(AGREED, 2 * TIMEOUT)).isEqualTo(at(2202));
    }
}
