package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LineChannelTest {
    private final ScriptedAgent agent = new ScriptedAgent();
    private final LineChannel channel = agent.channel();

    LineChannelTest() throws IOException {}

    @Test
    void anyBytesGiveTheSameLinesHoweverTheyAreCut() {
        Random random = new Random(1);
        byte[] bytes = new byte[100_000];
        random.nextBytes(bytes);
        bytes[bytes.length - 1] = '\n';

        List<String> lines = new ArrayList<>();
        for (int from = 0; from < bytes.length; ) {
            int to = Math.min(bytes.length, from + 1 + random.nextInt(300));
            agent.input.add(Arrays.copyOfRange(bytes, from, to));
            lines.addAll(channel.receive());
            from = to;
        }

        assertThat(String.join("\n", lines) + "\n").isEqualTo(new String(bytes, UTF_8));
    }

    @Test
    void halfALineBeforeTheEndIsNoRequest() {
        agent.say("1 clock\nrenew ip 12");
        agent.say("");

        assertThat(channel.receive()).containsExactly("1 clock");
        assertThat(channel.isClosed()).isTrue();
    }

    @Test
    void aLineWithoutEndClosesTheChannel() {
        agent.say("x".repeat((1 << 20) + 1));

        assertThat(channel.receive()).isEmpty();
        assertThat(channel.isClosed()).isTrue();
        assertThat(agent.warnings).containsExactly("a line of more than 1048576 bytes");
    }

    @Test
    void aFloodOfLinesLeavesTimeForTheLeases() {
        Collections.nCopies(40, "x".repeat(65_535) + "\n").forEach(agent::say);

        assertThat(channel.receive()).hasSize(16);
        assertThat(channel.receive()).hasSize(16);
    }

    @Test
    void aSlowAgentGetsWholeLinesAndNoForgedOne() {
        agent.capacity = 10;

        channel.send("1", "failed", "a\n2 ok\n");
        channel.flush();
        channel.send("3", "ok");
        channel.flush();
        channel.flush();

        assertThat(agent.heard()).isEqualTo("1 failed a 2 ok\n3 ok\n");
    }

    @Test
    void anAgentThatReadsNothingCountsAsGone() {
        agent.capacity = 0;

        for (int count = 0; count < 4; count++) {
            assertThat(channel.isClosed()).isFalse();
            channel.send("x".repeat(1 << 20));
            channel.flush();
        }

        assertThat(channel.isClosed()).isTrue();
    }
}
