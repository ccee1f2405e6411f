package flip.agent.cli.elect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.Threads;
import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outcomes of --wait and --leader, against a scripted agent. */
@Timeout(60)
class ElectOutcomeTest {
    private static final String PERMIT = "'event':'permit'";
    private static final String NO_QUORUM = "'event':'wait','reason':'no_quorum','message':'no quorum'";
    private static final String LEADER = "{'id':'','value':'','server':'a','token':'7'}";
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(300);

    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @CsvSource({"7, false", "8, true"})
    void onlyTheTokenTellsWhetherTheNamedLeaderIsThisCandidate(long ownToken, boolean loses) throws Exception {
        // The token comes only after the first look, and so after the leader was named.
        CompletableFuture<OptionalLong> token = new CompletableFuture<>() {
            private int looks;

            @Override
            public <U> CompletableFuture<U> newIncompleteFuture() {
                if (++looks == 2) {
                    complete(OptionalLong.of(ownToken));
                }
                return super.newIncompleteFuture();
            }
        };
        try (Election election = join(agent(PERMIT, LEADER))) {
            election.awaitLeader(LONG);

            assertThat(new WaitLimit(Duration.ZERO, LONG).losesToAnother(election, token))
                    .isEqualTo(loses);
        }
    }

    @Test
    void aCandidateWaitsItsTimeBehindAnotherLeader() throws Exception {
        try (Election election = join(agent(PERMIT, LEADER))) {
            election.awaitLeader(LONG);
            long start = System.nanoTime();

            boolean loses = new WaitLimit(SHORT, LONG).losesToAnother(election, new CompletableFuture<>());

            assertThat(loses).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isGreaterThan(SHORT.plus(WaitLimit.SELECTION_TIMEOUT));
        }
    }

    @Test
    void aCandidateWithoutAQuorumDoesNotTrustTheLastLeader() throws Exception {
        try (Election election = join(agent(NO_QUORUM, LEADER))) {
            WaitLimit limit = new WaitLimit(Duration.ZERO, SHORT);

            assertUnavailable(() -> limit.losesToAnother(election, new CompletableFuture<>()));
        }
    }

    @Test
    void theLeaderIsPrintedOnce() throws Exception {
        assertThat(printLeader(agent(PERMIT, LEADER), LONG)).isZero();
        assertThat(out).hasToString("/a has a leader on a: token 7\n");
    }

    @Test
    void aVacancyHasItsOwnExitCode() throws Exception {
        assertThat(printLeader(agent(PERMIT, "null"), LONG)).isEqualTo(ExitCode.NO_LEADER);
        assertThat(out).hasToString("/a has no leader\n");
    }

    @Test
    void noLeaderIsPrintedWithoutAQuorum() throws Exception {
        ElectionOptions options = agent(NO_QUORUM, LEADER);

        assertUnavailable(() -> printLeader(options, SHORT));

        assertThat(out).hasToString("");
    }

    private int printLeader(ElectionOptions options, Duration timeout) throws Exception {
        return new Watcher("/a", false, new PrintWriter(out), new PrintWriter(out)).printOnce(options, timeout);
    }

    private static Election join(ElectionOptions options) {
        return Election.join("/a", options, new ElectionListener() {});
    }

    private static void assertUnavailable(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CliException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.UNAVAILABLE));
    }

    /** Starts an agent for one connection, which names this leader and gives this answer to each ping. */
    private ElectionOptions agent(String pingAnswer, String leader) throws IOException {
        Path socket = folder.resolve("socket");
        ServerSocketChannel server =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Threads.create("scripted-agent", () -> serve(server, pingAnswer, leader))
                .start();
        return ElectionOptions.defaults().withSocket(socket);
    }

    private static void serve(ServerSocketChannel server, String pingAnswer, String leader) {
        try (server;
                SocketChannel channel = server.accept()) {
            BufferedReader reader = new BufferedReader(Channels.newReader(channel, UTF_8));
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                JsonObject request = JsonParser.parseString(line).getAsJsonObject();
                String op = request.get("op").getAsString();
                String fields = switch (op) {
                    case "ping" -> pingAnswer + ",'n':" + request.get("n");
                    case "leave" -> "'event':'left','ref':1";
                    default -> "'event':'changed','ref':1,'leader':" + leader;
                };
                channel.write(UTF_8.encode("{" + fields.replace('\'', '"') + "}\n"));
                if (op.equals("leave")) {
                    return;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
