package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.edit.ConfigEdit;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.value.Settings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TiebreakerCheckTest {
    private static final String PAIR = """
            {"key": "correct horse battery", "data_dir": "data", %s
             "servers": {"a": {"ip": "10.0.0.1", "port": 2200}, "b": {"ip": "10.0.0.2", "port": 2200}}}
            """;

    private static final String MEANT = "\"quorum\": 2,";

    @TempDir
    private Path folder;

    private Settings settings(String text) {
        return ((ReadResult.Accepted)
                        ConfigurationFile.read(text, folder.resolve("flip.json"), new LocalIdSource.Anyone(), true))
                .settings();
    }

    @Test
    void aPairWithoutATiebreakerIsUnsafeAlsoOffline() {
        Problems offline = new Problems("flip.json", PAIR.formatted(""), false);

        assertThat(ConfigurationFile.checkOffline(offline)).isPresent();
        for (List<Problem> problems : List.of(settings(PAIR.formatted("")).warnings(), offline.all())) {
            assertThat(problems)
                    .singleElement()
                    .matches(Problem::isUnsafe)
                    .extracting(Problem::line)
                    .asString()
                    .contains("no tiebreaker", "\"quorum\": 2");
        }
    }

    @Test
    void onLoopbackItIsOnlyAWarning() {
        Settings trial = settings(PAIR.formatted("").replace("10.0.0.", "127.0.0."));

        assertThat(trial.lacksTiebreaker()).isFalse();
        assertThat(trial.warnings()).singleElement().matches(it -> !it.isUnsafe());
    }

    @ParameterizedTest
    @ValueSource(strings = {MEANT, "\"witness\": {\"program\": \"witness_ssh\"},"})
    void aQuorumOrAWitnessSettlesIt(String setting) {
        assertThat(settings(PAIR.formatted(setting)).warnings()).isEmpty();
    }

    @Test
    void onlyAThirdServerThatVotesIsATiebreaker() {
        assertThat(settings(withThird("", true).text()).lacksTiebreaker()).isFalse();
        assertThat(settings(withThird("", false).text()).lacksTiebreaker()).isTrue();
    }

    @Test
    void aServerWithoutAVoteComesAndGoesAndTheQuorumStays() {
        assertThat(withThird(MEANT, false).removeServer("c").json().has("quorum"))
                .isTrue();
    }

    @Test
    void theQuorumOfThreeVotersDoesNotExcuseThePairThatIsLeft() {
        ConfigEdit three = withThird("", true);
        three.json().addProperty("quorum", 2);

        assertThat(settings(three.removeServer("c").text()).lacksTiebreaker()).isTrue();
    }

    private static ConfigEdit withThird(String setting, boolean votes) {
        return new ConfigEdit(PAIR.formatted(setting)).addServer("c", "10.0.0.3", List.of(), votes);
    }
}
