package flip.agent.cli.elect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectUsageTest {
    @ParameterizedTest
    @CsvSource({"sudo, ann, false", "/bin/su, ann, false", "sudo, root, true", "./sum, ann, true"})
    void onlyRootMayRunACommandAsAnotherUser(String program, String user, boolean allowed) {
        assertThat(ElectCommand.isKillable(program, user)).isEqualTo(allowed);
    }
}
