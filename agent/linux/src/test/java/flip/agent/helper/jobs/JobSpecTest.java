package flip.agent.helper.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JobSpecTest {
    private static final JobSpec SPEC =
            new JobSpec(List.of("a", "", "\n\"é\u007f"), Map.of("a.b", "c"), "on-failure", Duration.ofSeconds(1));

    @Test
    void aJobSurvivesALineWithoutControlCharacters() {
        assertThat(SPEC.toJson()).doesNotContainPattern("\\p{Cntrl}");
        assertThat(JobSpec.parse(SPEC.toJson())).isEqualTo(SPEC);
    }

    @Test
    void aDamagedJobIsReadOrRefused() {
        Random random = new Random(1);
        List<String> pieces = List.of("", "null", "[]", "{}", "\"", ",", "1e99", "\\u");
        for (int round = 0; round < 3000; round++) {
            StringBuilder text = new StringBuilder(SPEC.toJson());
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(12), pieces.get(random.nextInt(pieces.size())));

            try {
                JobSpec.parse(text.toString());
            } catch (IllegalArgumentException e) {
                assertThat(e).message().isNotBlank();
            }
        }
    }
}
