package flip.agent.cli.status;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.api.StatusReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class OldAgentTest {
    @Test
    void theStatusNeedsAnAgentOfVersionOneOne() throws IOException {
        StatusReport tooOld = frozenStatus("1.0");
        StatusReport supported = frozenStatus("1.1");

        assertThatThrownBy(() -> StatusCommand.requireSupported(tooOld)).hasMessageContaining("older than 1.1.0");
        assertThatNoException().isThrownBy(() -> StatusCommand.requireSupported(supported));
    }

    private static StatusReport frozenStatus(String release) throws IOException {
        return StatusReport.fromJson(Files.readString(
                Path.of(System.getProperty("flip.repository", "../.."), "compatibility", release, "api/status.json")));
    }
}
