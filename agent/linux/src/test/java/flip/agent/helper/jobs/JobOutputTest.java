package flip.agent.helper.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobOutputTest {
    private final List<String> lines = new ArrayList<>();
    private final JobOutput output = new JobOutput(lines::add);

    @Test
    void piecesAreJoinedAndTheEndFinishesALine() {
        for (String piece : List.of("o", "ne\n\ntw", "o", "")) {
            output.accept(piece.getBytes(UTF_8), 9);
        }

        assertThat(lines).containsExactly("one", "two");
    }

    @Test
    void aFloodIsCutButItsLastLineIsKnown() {
        int logged = output.accept(("x".repeat(5000) + "\nmore\nlast\n").getBytes(UTF_8), 1);

        assertThat(logged).isEqualTo(1);
        assertThat(lines).containsExactly("x".repeat(JobOutput.MAX_LINE_BYTES));
        assertThat(output.lastLine()).isEqualTo("last");
    }
}
