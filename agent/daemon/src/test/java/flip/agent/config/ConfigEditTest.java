package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.config.edit.ConfigEdit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new server with several addresses. */
class ConfigEditTest {
    private final ConfigEdit edit = new ConfigEdit("{\"servers\": {\"a\": {\"ip\": \"10.0.0.1\", \"port\": 2200}}}");

    @Test
    void theAddressesShareAPort() {
        edit.addServer("b", "10.0.0.2,10.1.0.2:7", List.of(), true);

        assertThat(edit.json().getAsJsonObject("servers").get("b"))
                .hasToString("{\"ip\":[\"10.0.0.2\",\"10.1.0.2\"],\"port\":7}");
    }

    @Test
    void twoPortsAreRefused() {
        assertThatThrownBy(() -> edit.addServer("b", "10.0.0.2:6,10.1.0.2:7", List.of(), true))
                .hasMessageContaining("several ports");
    }
}
