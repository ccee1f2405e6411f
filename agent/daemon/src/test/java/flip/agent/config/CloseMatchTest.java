package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.json.CloseMatch;
import flip.agent.config.read.ConfigKeys;
import org.junit.jupiter.api.Test;

class CloseMatchTest {
    @Test
    void aTypingMistakeIsFound() {
        assertThat(CloseMatch.of("ping_timout", ConfigKeys.SHARED)).contains("ping_timeout");
        assertThat(CloseMatch.of("gosip_interval", ConfigKeys.SHARED)).contains("gossip_interval");
        assertThat(CloseMatch.of("quroum", ConfigKeys.SHARED)).contains("quorum");
        assertThat(CloseMatch.of("Ping-Timeout", ConfigKeys.SHARED)).contains("ping_timeout");
        assertThat(CloseMatch.of("server", ConfigKeys.SHARED)).contains("servers");
    }

    @Test
    void anotherWordIsNotFound() {
        assertThat(CloseMatch.of("colour", ConfigKeys.SHARED)).isEmpty();
        assertThat(CloseMatch.of("x", ConfigKeys.SHARED)).isEmpty();
        assertThat(CloseMatch.of("q".repeat(100_000), ConfigKeys.SHARED)).isEmpty();
    }
}
