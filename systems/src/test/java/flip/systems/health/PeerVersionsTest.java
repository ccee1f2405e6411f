package flip.systems.health;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message.VersionReport;
import flip.membership.protocol.ServerId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerVersionsTest {
    private static final ServerId WEB2 = new ServerId("web2");
    private static final Incarnation FIRST = new Incarnation(7, 1);

    private final PeerVersions versions = new PeerVersions("1.0.0");

    @Test
    void aServerIsAskedUntilItHasAnswered() {
        assertThat(versions.toAsk(Map.of(WEB2, FIRST))).containsExactly(WEB2);
        assertThat(versions.toAsk(Map.of(WEB2, FIRST))).containsExactly(WEB2);

        assertThat(versions.received(WEB2, FIRST, new VersionReport("1.1.0", false)))
                .isEmpty();

        assertThat(versions.toAsk(Map.of(WEB2, FIRST))).isEmpty();
        assertThat(versions.known()).isEqualTo(Map.of(WEB2, "1.1.0"));
    }

    @Test
    void aQuestionTellsAVersionAndGetsOne() {
        assertThat(versions.received(WEB2, FIRST, new PeerVersions("1.1.0").question()))
                .contains(new VersionReport("1.0.0", false));

        assertThat(versions.known()).isEqualTo(Map.of(WEB2, "1.1.0"));
    }

    @Test
    void aRestartedServerIsAskedAgain() {
        versions.received(WEB2, FIRST, new VersionReport("1.1.0", false));

        assertThat(versions.toAsk(Map.of(WEB2, FIRST.next()))).containsExactly(WEB2);

        assertThat(versions.known()).isEmpty();
    }

    @Test
    void aServerThatDoesNotRunHasNoVersion() {
        versions.received(WEB2, FIRST, new VersionReport("1.1.0", false));

        assertThat(versions.toAsk(Map.of())).isEmpty();

        assertThat(versions.known()).isEmpty();
    }
}
