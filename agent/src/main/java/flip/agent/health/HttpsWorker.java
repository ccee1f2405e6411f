package flip.agent.health;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The program that {@link HttpsChecks} starts. It reads lines {@code ID MILLISECONDS URL}, and
 * answers each with {@code ID REASON}. The reason is empty if the check passes. It ends with its
 * input.
 */
final class HttpsWorker {
    /** Id of the first answer, which says that the program is ready. */
    static final long READY = 0;

    private static final int MAX_REASON_LENGTH = 500;

    private HttpsWorker() {}

    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> end(fault));
        answer(String.valueOf(READY), warmUp());
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Splitter.on(' ').limit(3).splitToList(line);
            Duration timeout = Duration.ofMillis(Long.parseLong(words.get(1)));
            Threads.POOL.execute(
                    () -> {
                        answer(words.get(0), failure(URI.create(words.get(2)), timeout));
                        endIfFull();
                    });
        }
    }

    /** Loads the trusted certificates and the ciphers. That takes longer than many a timeout. */
    private static Optional<String> warmUp() throws IOException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
            return Optional.empty();
        } catch (NoSuchAlgorithmException e) {
            return Optional.of(
                    "Java cannot read its certificates; mend that, and restart the agent: "
                            + e.getCause());
        }
    }

    private static Optional<String> failure(URI url, Duration timeout) {
        Future<?> alarm = Threads.schedule(timeout, Thread.currentThread()::interrupt);
        try {
            return HttpGet.failure(url);
        } catch (IOException | RuntimeException e) { // Java's parsers throw both.
            return Optional.of(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } catch (OutOfMemoryError | StackOverflowError e) {
            return Optional.of("the answer needs too much memory");
        } finally {
            alarm.cancel(false);
        }
    }

    private static void answer(String id, Optional<String> failure) {
        String reason = failure.map(it -> it.isEmpty() ? "it failed" : it).orElse("");
        System.out.println(
                id
                        + " "
                        + TextSanitizer.printable(
                                Ascii.truncate(reason, MAX_REASON_LENGTH, "...")));
    }

    /** The agent reports the last line, and starts another process at the next try. */
    private static void end(Throwable fault) {
        try {
            System.out.println(TextSanitizer.printable(fault.toString()));
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /** Java 17 remembers each algorithm that a certificate has named, also an invented one. */
    private static void endIfFull() {
        if (isHalfFull()) {
            System.gc();
            if (isHalfFull()) {
                System.exit(1);
            }
        }
    }

    private static boolean isHalfFull() {
        Runtime java = Runtime.getRuntime();
        return java.totalMemory() - java.freeMemory() > java.maxMemory() / 2;
    }
}
