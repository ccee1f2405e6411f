package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserNamesTest {
    private final Path passwd;
    private final UserNames names;

    UserNamesTest(@TempDir Path folder) {
        passwd = folder.resolve("passwd");
        names = new UserNames(passwd);
    }

    @Test
    void aUserWithoutAShortNameIsANumber() throws IOException {
        Files.writeString(passwd, "root:x:0:0::/:\ntoor:x:0:0::/:\n+\n" + "x".repeat(33) + ":x:7:7::/:\n");

        names.read();

        assertThat(names.of(0)).isEqualTo("root");
        assertThat(names.of(7)).isEqualTo("7");
        assertThat(names.of(4_000_000_000L)).isEqualTo("4000000000");
    }

    @Test
    void aNewUserGetsItsNameLater() throws IOException {
        names.read();

        Files.writeString(passwd, "ann:x:1000:1000::/:\n");

        assertThat(names.of(1000)).isEqualTo("1000");
        await().atMost(Duration.ofSeconds(30)).until(() -> names.of(1000).equals("ann"));
    }
}
