package flip.lab.e2e;

import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Program that writes to PostgreSQL while the Java client says that it leads. Its arguments are:
 *
 * <ol>
 *   <li>its id
 *   <li>the file of the {@link LeaderJournal}
 *   <li>a file that requests a pause. The program deletes it, and stops between check and write
 *   <li>its ttl in seconds
 *   <li>the command line of psql
 * </ol>
 */
final class ElectionWriter {
    private static final long PERIOD_MILLIS = 20;

    /** Waits for the stop. Another thread takes the signal, and the write could overtake that. */
    private static final String STOP_PARENT =
            "kill -STOP $PPID; while grep -q '^State:.[^T]' /proc/$PPID/status; do sleep 0.01; done";

    private ElectionWriter() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        String id = arguments[0];
        Path journal = Path.of(arguments[1]);
        Path pauseRequest = Path.of(arguments[2]);
        Process psql = new ProcessBuilder(List.of(arguments).subList(4, arguments.length))
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
        PrintStream database = new PrintStream(psql.getOutputStream(), true, StandardCharsets.UTF_8);
        Election election = Election.join(
                "/db",
                ElectionOptions.defaults().withId(id).withTtl(Duration.ofSeconds(Long.parseLong(arguments[3]))),
                new ElectionListener() {});
        Runtime.getRuntime().addShutdownHook(new Thread(election::close));

        while (psql.isAlive()) {
            long before = System.nanoTime();
            OptionalLong token = election.token();
            long after = System.nanoTime();
            if (token.isPresent()) {
                Files.writeString(
                        journal,
                        id + " " + token.getAsLong() + " " + before + " " + after + "\n",
                        StandardOpenOption.APPEND);
                if (Files.deleteIfExists(pauseRequest)) {
                    new ProcessBuilder("sh", "-c", STOP_PARENT).start().waitFor();
                }
                database.println("CALL fenced_write(" + token.getAsLong() + ", '" + id + "');");
            }
            Thread.sleep(PERIOD_MILLIS);
        }
        System.exit(1);
    }
}
