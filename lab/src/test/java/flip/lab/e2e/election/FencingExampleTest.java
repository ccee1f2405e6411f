package flip.lab.e2e.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.lab.e2e.Hosts;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.PostgresServer;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code examples/elections/fencing.sql} in a real PostgreSQL. */
@NeedsNamespaces
class FencingExampleTest {
    private static final long TOKEN = Long.MAX_VALUE - 1;

    @Test
    void aLeaderThatPausesInsideItsTransactionCannotCommitAfterItsSuccessor() throws Exception {
        try (Hosts hosts = Hosts.create(List.of());
                PostgresServer database = new PostgresServer(hosts.client())) {
            database.execute("CREATE TABLE writes (token bigint)");
            database.execute(write("/db", TOKEN));
            Process paused = new ProcessBuilder(database.psql())
                    .redirectErrorStream(true)
                    .start();

            try (PrintStream statements = new PrintStream(paused.getOutputStream(), true, StandardCharsets.UTF_8)) {
                statements.println("BEGIN; " + write("/db", TOKEN));
                assertThat(paused.inputReader().readLine())
                        .as("result of the check")
                        .isEmpty();
                database.execute(write("/db", TOKEN + 1));
                statements.println("COMMIT;");
            }

            assertThat(paused.waitFor()).isNotZero();
            assertThatThrownBy(() -> database.execute(write("/db", TOKEN)))
                    .hasMessageContaining("stale token " + TOKEN);
            database.execute(write("/other", 1));
            assertThat(database.execute("TABLE writes").lines().map(Long::valueOf))
                    .containsExactlyInAnyOrder(TOKEN, TOKEN + 1, 1L);
        }
    }

    private static String write(String path, long token) {
        return "SELECT check_token('%s', %d); INSERT INTO writes VALUES (%d);".formatted(path, token, token);
    }
}
