package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MissingCodeTest {
    /** A process in which one thread fails. */
    public static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws InterruptedException {
            Threads.setFailureHandler(failure -> System.err.println(Throwables.getRootCause(failure)));
            Thread thread = Threads.create("failing", () -> {
                throw new IllegalStateException();
            });
            thread.start();
            thread.join();
        }
    }

    /** The class path lacks the libraries, as if the jar was overwritten. */
    @Test
    @Timeout(60)
    void aProcessThatCannotLoadItsLogEnds() throws Exception {
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        source(Threads.class) + ":" + source(Program.class),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("Was the jar overwritten?");
        assertThat(process.waitFor()).isEqualTo(70);
    }

    private static Path source(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
