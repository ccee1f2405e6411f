package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LargeCrashTest {
    /** A ping and its answer between all servers alone would reach the limit. */
    @Test
    void afterACrashNotEachServerTalksToEachOther() {
        int servers = 25;

        LargeCrash crash = LargeCrash.run(servers, servers, 1);

        assertThat(crash.moved()).isEqualTo(1);
        assertThat(crash.messages()).isLessThan(2L * servers * (servers - 1));
    }
}
