package flip.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AdminClientTest {
    @Test
    void anErrorOfTheAgentCannotControlTheTerminal() {
        byte[] body = "{\"message\": \"no server \\u009b31m\"}".getBytes(StandardCharsets.UTF_8);

        assertThat(new AdminClient.Answer(400, body).complaint()).isEqualTo("no server \ufffd31m");
    }
}
