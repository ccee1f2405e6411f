package flip.agent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The short parser for the start of an agent. */
class AgentArgumentsTest {
    @Test
    void bothOptionsInEitherOrder() {
        AgentArguments expected = new AgentArguments(Path.of("f"), Optional.of("x"));

        assertThat(parse("agent -c f -n x")).contains(expected);
        assertThat(parse("agent --name x --config f")).contains(expected);
        assertThat(parse("agent -c f")).contains(new AgentArguments(Path.of("f"), Optional.empty()));
    }

    @Test
    void withoutAFileTheUsualOneIsRead() {
        Path usual = Path.of("/etc/flip/flip.json");

        assertThat(parse("agent")).contains(new AgentArguments(usual, Optional.empty()));
        assertThat(parse("agent -n x")).contains(new AgentArguments(usual, Optional.of("x")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "agent --help",
                "agent -c",
                "agent -c f -c g",
                "agent -c f --wrong x",
                "agent -c f -n",
                "status -c f"
            })
    void allOtherArgumentsAreForTheOtherParser(String line) {
        assertThat(parse(line)).isEmpty();
    }

    private static Optional<AgentArguments> parse(String line) {
        return AgentArguments.parse(line.split(" "));
    }
}
