package flip.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AdminClientTest {
    @Test
    void anErrorOfTheAgentCannotControlTheTerminal() {
        byte[] body = "{\"detail\": \"no server \\u009b31m\"}".getBytes(StandardCharsets.UTF_8);

        assertThat(new AdminClient.Response(400, body).errorMessage()).isEqualTo("no server \ufffd31m");
    }

    @Test
    void noTextOfAnAnswerControlsTheTerminalAndAConfigurationStaysExact() throws CliException {
        String json = """
                {"detail":"a\\u001b[2J\\nb","more":[{"x\\u0007":"\u009b"},7],"configuration":{"k":"\\n"}}""";
        AdminClient.Response answer = new AdminClient.Response(200, json.getBytes(StandardCharsets.UTF_8));

        assertThat(answer.<String>as(text -> text.replace('\ufffd', '?'))).isEqualTo("""
                        {"detail":"a?[2J?b","more":[{"x?":"?"},7],"configuration":{"k":"\\n"}}""");
        assertThat(answer.body()).doesNotContain("\u009b");
    }
}
