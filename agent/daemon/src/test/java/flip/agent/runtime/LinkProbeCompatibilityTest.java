package flip.agent.runtime;

import flip.agent.compatibility.Release;
import flip.membership.protocol.ServerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A receiver compares the whole probe, so servers of two versions would take their link for dead. */
class LinkProbeCompatibilityTest {
    @Test
    void aProbeHasTheSameText() {
        Release.assertKeptSinceEach("link-probe.list", List.of(LinkProber.payload(new ServerId("web1"))));
    }
}
