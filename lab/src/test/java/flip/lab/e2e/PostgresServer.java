package flip.lab.e2e;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Debian's PostgreSQL with {@code examples/elections/fencing.sql}. It listens on a Unix socket, so a host that is cut
 * off can still write.
 */
final class PostgresServer implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String USER = "postgres";
    private static final int SIGQUIT = 3;

    private final Path programs;
    private final Path folder;
    private final Daemon server;

    PostgresServer(Host host) throws IOException {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            programs = versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .findAny()
                    .orElseThrow(() -> new IOException("no initdb: apt-get install postgresql"));
        }
        // PostgreSQL refuses to run as root, and its user may have no access to the project.
        folder = Files.createTempDirectory("flip-postgres-");
        Command.run("chown", USER, folder.toString());
        Command.run(asUser("initdb", "--no-sync", "--no-locale", "--auth=trust"));
        server = Daemon.start(
                host,
                List.of(asUser("postgres", "--fsync=off", "--listen_addresses=", "-k", folder.toString())),
                Map.of(),
                Repository.newScratch("postgres").resolve("postgres.log"));
        if (!server.awaitLine(Pattern.compile("ready to accept connections"), TIMEOUT)) {
            throw new IOException("PostgreSQL does not start: " + server.lines());
        }
        execute(Files.readString(Repository.root().resolve("examples/elections/fencing.sql")));
    }

    /** Command line of a client that reads statements from its standard input. */
    List<String> psql(String... options) {
        List<String> command = new ArrayList<>(
                List.of(programs.resolve("psql").toString(), "-XAtq", "-h", folder.toString(), "-U", USER));
        command.addAll(List.of(options));
        return command;
    }

    /** Runs statements in one transaction, and returns their output. Throws if one fails. */
    String execute(String sql) {
        return Command.run(psql("-c", sql).toArray(String[]::new)).strip();
    }

    long queryLong(String sql) {
        return Long.parseLong(execute(sql));
    }

    /** The token of each write that was refused so far. */
    List<Long> refusedTokens() {
        Pattern refusal = Pattern.compile("ERROR: +stale token (\\d+) ");
        return server.lines().stream()
                .flatMap(line -> refusal.matcher(line).results())
                .map(match -> Long.parseLong(match.group(1)))
                .toList();
    }

    private String[] asUser(String program, String... options) {
        return Stream.concat(
                        Stream.of(
                                "setpriv",
                                "--reuid=" + USER,
                                "--regid=" + USER,
                                "--clear-groups",
                                programs.resolve(program).toString(),
                                "-D",
                                folder.toString()),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    @Override
    public void close() {
        server.signal(SIGQUIT); // SIGKILL would leave shared memory behind.
        await("the end of PostgreSQL").atMost(TIMEOUT).until(() -> !server.isRunning());
        Command.run("rm", "-r", folder.toString());
    }
}
