package flip.agent.helper.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobOutputTest {
    private final List<String> lines = new ArrayList<>();
    private final JobOutput output = new JobOutput(lines::add, new RateLimit(Duration.ofNanos(10), 2));

    private void print(String text, long nanos) {
        output.accept(text.getBytes(UTF_8), new Moment(nanos));
    }

    @Test
    void piecesAreJoinedAndTheEndFinishesALine() {
        for (String piece : List.of("o", "ne\n\ntw", "o", "")) {
            print(piece, 0);
        }

        assertThat(lines).containsExactly("one", "two");
    }

    @Test
    void aFloodIsCutButItsLastLineIsKnown() {
        print("x".repeat(5000) + "\nmore\ndropped\nlast\n\n", 0);
        assertThat(output.lastLine()).isEqualTo("last");
        print("later\nunfinished", 10);

        assertThat(lines).containsExactly("x".repeat(JobOutput.MAX_LINE_BYTES), "more", "later");
        assertThat(output.lastLine()).isEqualTo("unfinished");
    }

    @Test
    void aStackTraceIsKnownByItsError() {
        print("Caused by: java.net.BindException\n\tat Main.main(Main.java:3)\n\t... 11 more\n", 0);

        assertThat(output.lastLine()).isEqualTo("Caused by: java.net.BindException");
    }
}
