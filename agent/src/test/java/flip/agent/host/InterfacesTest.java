package flip.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InterfacesTest {
    /** A container may lack the files that tell. */
    @Test
    void anInterfaceOfWhichNobodyKnowsHasACarrier() {
        assertThat(Interfaces.hasCarrier("nosuch0")).isTrue();
    }
}
