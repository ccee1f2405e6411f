package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogTest {
    private final ScriptedAgent agent = new ScriptedAgent();

    LogTest() throws IOException {}

    @Test
    void aSentenceIsOneLineThatAPipeTakesAtOnce() {
        Log.toStandardError(agent, "ip_driver").warn("a\nb" + "€".repeat(5000));

        assertThat(agent.heard()).startsWith("ip_driver: a b").hasLineCount(1);
        assertThat(agent.heard().getBytes(UTF_8)).hasSizeLessThan(4096);
    }

    @Test
    void nothingIsWrittenToAFullPipe() {
        Kernel full = new ForwardingKernel(agent) {
            @Override
            public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline) {
                assertThat(deadline).isLessThanOrEqualTo(now());
                return Set.of();
            }
        };

        Log.toStandardError(full, "ip_driver").warn("lost");

        assertThat(agent.heard()).isEmpty();
    }
}
