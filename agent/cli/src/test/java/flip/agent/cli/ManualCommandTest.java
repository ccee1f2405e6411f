package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual pages and the completion, which are made from the commands themselves. */
class ManualCommandTest {
    @TempDir
    private Path folder;

    private Path written() {
        PrintWriter said = new PrintWriter(new StringWriter());
        int code = Commands.run(new String[] {"manual", folder.toString()}, (config, id) -> 77, said, said);
        assertThat(code).isZero();
        return folder;
    }

    @Test
    void everyCommandHasAPage() throws IOException {
        Path pages = written().resolve("man/man1");

        try (Stream<Path> all = Files.list(pages)) {
            assertThat(all.map(page -> page.getFileName().toString()))
                    .contains("flip.1", "flip-init.1", "flip-status.1", "flip-debug-replay.1")
                    .doesNotContain("flip-manual.1");
        }
        assertThat(Files.readString(pages.resolve("flip-status.1")))
                .contains(
                        ".SH NAME\n\\&flip\\-status \\- Shows",
                        ".B \\&\\-s, \\-\\-socket SOCKET\n",
                        ".SH EXIT STATUS\n.TP\n.B \\&0\n\\&The cluster is healthy.",
                        ".SH EXAMPLES\n.nf\n\\&flip status\n");
    }

    @Test
    void aShellCompletesCommandsAndOptions() throws Exception {
        assertThat(completed("sta")).isEqualTo("status");
        assertThat(completed("help", "sta")).isEqualTo("status");
        assertThat(completed("status", "--wa")).isEqualTo("--watch");
        assertThat(completed("debug", "re")).isEqualTo("replay");
        assertThat(completed("key", "add", "--so")).isEqualTo("--socket");
        assertThat(completed("man")).isEmpty();
    }

    /** Other users choose the names of files, and root presses the key. */
    @Test
    void noWordAndNoFileNameIsRunAsACommand() throws Exception {
        List<String> hostile = List.of("new$(touch ran)", "new`touch ran`", "new[$(touch ran)]");
        for (String name : hostile) {
            Files.createFile(folder.resolve(name));
        }

        for (String command : List.of("apply", "validate", "status")) {
            assertThat(completed(command, "new")).isEmpty();
            for (String word : hostile) {
                assertThat(completed(command, word, word)).isEmpty();
                assertThat(completed(word, "--none")).isEmpty();
            }
        }

        assertThat(folder.resolve("ran")).doesNotExist();
    }

    /** What bash offers for the last of these words. */
    private String completed(String... words) throws Exception {
        Path script = folder.resolve("bash-completion/completions/flip");
        if (!Files.exists(script)) {
            written();
        }
        String ask = ". \"$0\"; COMP_WORDS=(flip \"$@\"); COMP_CWORD=$#; _complete_flip; echo \"${COMPREPLY[@]}\"";
        List<String> line = new ArrayList<>(List.of("bash", "-c", ask, script.toString()));
        line.addAll(List.of(words));
        Process bash = new ProcessBuilder(line)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(said).isZero();
        return said.strip();
    }
}
