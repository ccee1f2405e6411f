package flip.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import flip.membership.Notice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventCodeTest {
    @Test
    void theReferenceHasEachCodeWithItsSeverity() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/events.md"));

        Stream<String> rows =
                Pattern.compile("(?m)^\\| (`\\w+` \\| \\w+ \\| (yes|no)) \\|")
                        .matcher(page)
                        .results()
                        .map(it -> it.group(1));

        assertThat(rows)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(EventCode.values()).map(EventCodeTest::row).toList());
    }

    @Test
    void eachCodeOfTheCoreIsAnEventOfTheSameWeight() {
        for (Notice.Code code : Notice.Code.values()) {
            Severity severity = EventCode.valueOf(code.name()).severity();

            assertThat(severity.compareTo(Severity.WARNING) <= 0)
                    .as(code.name())
                    .isEqualTo(new Notice.Told(code, "").isWarning());
        }
    }

    private static String row(EventCode code) {
        return "`%s` | %s | %s"
                .formatted(
                        code.label(),
                        Ascii.toLowerCase(code.severity().name()),
                        code.isDetail() ? "yes" : "no");
    }
}
