package flip.agent.helper.https;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import flip.agent.os.PercentEncoding;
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
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The program of {@code flip helper https}. It says hello as a driver does (docs/reference/driver.md). Then it answers
 * each line of {@link #request} with {@code ID ok STATUS} or {@code ID failed REASON}, in any order. It ends with its
 * input.
 */
public final class HttpsWorker {
    private static final int MAX_REASON_LENGTH = 500;

    /**
     * The variable that carries system properties. They may include passwords, and any user can read a command line.
     */
    private static final String PROPERTIES = "FLIP_HTTPS_PROPERTIES";

    private HttpsWorker() {}

    /** Returns the variables that give the program these system properties. */
    public static Map<String, String> environment(Map<String, String> properties) {
        StringJoiner text = new StringJoiner(" ");
        properties.forEach(
                (name, value) -> text.add(PercentEncoding.encode(name)).add(PercentEncoding.encode(value)));
        return Map.of(PROPERTIES, text.toString());
    }

    private static void setProperties() {
        List<String> words = Splitter.on(' ').splitToList(Strings.nullToEmpty(System.getenv(PROPERTIES)));
        for (int at = 1; at < words.size(); at += 2) {
            System.setProperty(PercentEncoding.decode(words.get(at - 1)), PercentEncoding.decode(words.get(at)));
        }
    }

    /** Returns the line that asks for one try. Only its last field may have blanks. */
    public static String request(long id, String url, TlsTrust trust, Duration timeout) {
        return Joiner.on(' ').join(id, timeout.toMillis(), url, trust.insecure(), trust.caFile());
    }

    public static void main(String[] arguments) throws IOException {
        setProperties(); // This comes first, because Java reads most properties only once.
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> end(fault.toString()));
        Threads.setFailureHandler(fault -> end(fault.toString()));
        warmUp();
        System.out.println("hello 1");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Splitter.on(' ').limit(5).splitToList(line);
            Duration timeout = Duration.ofMillis(Long.parseLong(words.get(1)));
            TlsTrust trust = new TlsTrust(words.get(4), Boolean.parseBoolean(words.get(3)));
            Threads.POOL.execute(() -> {
                System.out.println(words.get(0) + " " + answer(URI.create(words.get(2)), trust, timeout));
                endIfFull();
            });
        }
    }

    /** Loads the trusted certificates and the ciphers. That takes longer than many a timeout. */
    private static void warmUp() throws IOException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
        } catch (NoSuchAlgorithmException e) {
            end(
                    "Java cannot read its certificates; correct javax.net.ssl.trustStore or its password, and restart the agent: "
                            + e.getCause());
        }
    }

    private static String answer(URI url, TlsTrust trust, Duration timeout) {
        Future<?> alarm = Threads.schedule(timeout, Thread.currentThread()::interrupt);
        try {
            return "ok " + HttpGet.status(url, trust);
        } catch (IOException | RuntimeException e) { // Java's parsers throw both.
            String reason = Strings.isNullOrEmpty(e.getMessage()) ? e.toString() : e.getMessage();
            return "failed " + TextSanitizer.printable(Ascii.truncate(reason, MAX_REASON_LENGTH, "..."));
        } catch (OutOfMemoryError | StackOverflowError e) {
            return "failed the answer needs too much memory";
        } finally {
            alarm.cancel(false);
        }
    }

    /** The agent reports the error, and starts another process. */
    private static void end(String error) {
        try {
            System.err.println(TextSanitizer.printable(error));
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /** Java may remember each algorithm that a certificate has named, also an invented one. */
    private static void endIfFull() {
        if (isHalfFull()) {
            System.gc();
            if (isHalfFull()) {
                end("invalid certificates have filled its heap");
            }
        }
    }

    private static boolean isHalfFull() {
        Runtime java = Runtime.getRuntime();
        return java.totalMemory() - java.freeMemory() > java.maxMemory() / 2;
    }
}
