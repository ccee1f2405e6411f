package flip.agent.config.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import flip.membership.protocol.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The words of a command line have ~ between them. PLAIN is a file without its x bit, and this server is lb2. */
class WrappedProgramTest {
    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '`', textBlock = """
            /usr/bin/env~/no/check                                                   # no script /no/check
            /usr/bin/env~A=1~PLAIN                                                   # is not executable
            /usr/bin/env~no-such-pgrep~-x~nginx                                      # no program no-such-pgrep
            /bin/bash~/no/check~now                                                  # no script /no/check
            /bin/sh~-c~/no/check now                                                 # no script /no/check
            /bin/sh~-c~! "$@"~reverse~/usr/bin/env~/no/check                         # no script /no/check
            /bin/sh~-c~case $FLIP_SERVER in lb2) exec /usr/bin/env '/no/it'\\''s';; *) exit 0;; esac # no script /no/it's
            /bin/sh~-c~case $FLIP_SERVER in lb1) exit 0;; *) exec PLAIN now;; esac   # is not executable
            /bin/sh~-c~case $FLIP_SERVER in lb2) exit 0;; *) exec /no/check;; esac   #
            /bin/sh~-c~/no/check || exit 0                                           #
            /bin/sh~PLAIN                                                            #
            /usr/bin/env~true                                                        #
            /usr/bin/env~PATH=/opt~no-such-pgrep                                     #
            /usr/bin/env~-i~/bin/true                                                #
            /usr/bin/test~-e~/no/check                                               #
            """)
    void onlyAProgramThatSurelyCannotStartIsNamed(String line, @Nullable String reason, @TempDir Path folder)
            throws IOException {
        Path plain = Files.writeString(folder.resolve("plain"), "exit 0\n");
        List<String> words = Splitter.on('~').splitToList(line.replace("PLAIN", plain.toString()));

        Optional<String> found = WrappedProgram.whyNotStartable(words, Optional.of(new ServerId("lb2")));

        if (reason == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found.orElseThrow()).contains(reason);
        }
    }

    @Test
    void aWrappedScriptWithTheLineEndsOfWindowsIsNamed(@TempDir Path folder) throws IOException {
        Path script = Files.writeString(folder.resolve("check"), "#!/bin/sh\r\nexit 0\r\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        assertThat(WrappedProgram.whyNotStartable(List.of("/usr/bin/env", script.toString()), Optional.empty()))
                .hasValueSatisfying(it -> assertThat(it).contains("has the line ends of Windows"));
    }
}
