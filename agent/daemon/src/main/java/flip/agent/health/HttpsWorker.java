package flip.agent.health;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.systems.catalog.HttpOptions;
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
 * The program that {@link HttpsChecks} starts. It reads the lines of {@link #request}, and answers each with {@code ID
 * REASON}. The reason is empty if the check passes. It ends with its input.
 */
final class HttpsWorker {
    /** Id of the first answer, which says that the program is ready. */
    static final long READY = 0;

    private static final int MAX_REASON_LENGTH = 500;

    private HttpsWorker() {}

    /** Returns the line that asks for one try. Only its last field may have blanks. */
    static String request(long id, String url, HttpOptions options, Duration timeout) {
        String statuses = Joiner.on(',').join(options.statuses());
        return Joiner.on(' ').join(id, timeout.toMillis(), url, statuses, options.insecure(), options.caFile()) + "\n";
    }

    private static HttpOptions options(List<String> request) {
        ImmutableList<Integer> statuses = Splitter.on(',')
                .omitEmptyStrings()
                .splitToStream(request.get(3))
                .map(Integer::valueOf)
                .collect(ImmutableList.toImmutableList());
        return new HttpOptions(statuses, request.get(5), Boolean.parseBoolean(request.get(4)));
    }

    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> end(fault));
        answer(String.valueOf(READY), warmUp());
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Splitter.on(' ').limit(6).splitToList(line);
            Duration timeout = Duration.ofMillis(Long.parseLong(words.get(1)));
            Threads.POOL.execute(() -> {
                answer(words.get(0), failure(URI.create(words.get(2)), options(words), timeout));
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
            return Optional.of("Java cannot read its certificates; mend that, and restart the agent: " + e.getCause());
        }
    }

    private static Optional<String> failure(URI url, HttpOptions options, Duration timeout) {
        Future<?> alarm = Threads.schedule(timeout, Thread.currentThread()::interrupt);
        try {
            return HttpGet.failure(url, options);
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
        System.out.println(id + " " + TextSanitizer.printable(Ascii.truncate(reason, MAX_REASON_LENGTH, "...")));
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
