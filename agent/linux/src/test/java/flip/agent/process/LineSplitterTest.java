package flip.agent.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineSplitterTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void linesAreCutAtTheLimitHoweverTheyArrive(int pieceBytes) {
        byte[] bytes = ("grün\n\n" + "x".repeat(500) + "\nhalf").getBytes(UTF_8);
        LineSplitter splitter = new LineSplitter(300);
        List<String> lines = new ArrayList<>();

        for (int at = 0; at < bytes.length; ) {
            at = splitter.take(bytes, at, Math.min(bytes.length, at + pieceBytes));
            if (splitter.isComplete()) {
                lines.add(splitter.text() + "+" + splitter.cutBytes());
            }
        }

        assertThat(lines).containsExactly("grün+0", "+0", "x".repeat(300) + "+200");
        assertThat(splitter.isUnfinished()).isTrue();
        assertThat(splitter.text()).isEqualTo("half");
    }
}
