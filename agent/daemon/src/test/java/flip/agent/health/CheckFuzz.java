package flip.agent.health;

import flip.agent.fuzz.Limits;
import flip.agent.helper.https.HttpGet;
import flip.agent.helper.https.TlsTrust;
import flip.agent.os.Threads;
import flip.systems.catalog.HttpOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Fuzz test: a stranger answers for the target of a health check. An http check passes only with a good status, and
 * repeats nothing else of the answer. An https check never passes.
 */
public final class CheckFuzz {
    private static final int BYTES_EACH = 2_000;

    private static final ServerSocket TARGET = listening();

    private CheckFuzz() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> check(input));
    }

    private static void check(byte[] input) {
        String answer = new String(input, StandardCharsets.ISO_8859_1);
        Optional<String> plain;
        try {
            plain = failure("http", input);
        } catch (ProtocolException e) {
            plain = Optional.of(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new AssertionError("a complete answer is an error of the network", e);
        }
        if (plain.isEmpty() != answer.matches("(?s)HTTP/\\d\\.\\d [23]\\d\\d.*")
                || !plain.orElse("").matches("|status \\d{3}|the answer is not HTTP")) {
            throw new AssertionError("wrong verdict: " + plain);
        }
        try {
            throw new AssertionError("https without a certificate: " + failure("https", input));
        } catch (IOException | RuntimeException refusal) { // As in HttpsWorker.
            Limits.tell(refusal);
        }
    }

    private static Optional<String> failure(String scheme, byte[] answer) throws IOException {
        CompletableFuture<Boolean> answered = Threads.supplyAsync(() -> isAnswered(answer));
        try {
            return BuiltInCheck.statusFailure(
                    HttpGet.status(URI.create(scheme + "://127.0.0.1:" + TARGET.getLocalPort()), TlsTrust.DEFAULT),
                    HttpOptions.DEFAULT);
        } finally {
            answered.join();
        }
    }

    /** Answers one check, and waits for its end. Returns false if the check has hung up early. */
    private static boolean isAnswered(byte[] answer) {
        try (Socket asked = TARGET.accept()) {
            asked.getOutputStream().write(answer);
            asked.shutdownOutput();
            asked.getInputStream().transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (IOException reset) {
            return false;
        }
    }

    private static ServerSocket listening() {
        try {
            return new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
