package flip.agent.os;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs programs of the operating system to their end. */
public final class SystemPrograms {
    /** Time limit. These programs take milliseconds, so one that takes longer hangs. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static final int LIMIT_OUTPUT_BYTES = 256 * 1024;

    private static final ThreadFactory READERS =
            new ThreadFactoryBuilder().setNameFormat("flip-program").setDaemon(true).build();

    private SystemPrograms() {}

    /** The end of a program. */
    public record Ended(int code, String output) {
        public boolean isOk() {
            return code == 0;
        }

        /** The first line that the program printed, or its exit code. */
        public String complaint() {
            return output.lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElse("exit code " + code);
        }
    }

    /**
     * Runs a program. One that does not exist counts as failed. /usr/sbin and /sbin are on its
     * path: an unprivileged user may lack them.
     */
    public static Ended run(List<String> command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            String path = builder.environment().getOrDefault("PATH", "/usr/bin:/bin");
            builder.environment().put("PATH", path + ":/usr/sbin:/sbin");
            return ended(command, builder.start());
        } catch (IOException e) {
            return new Ended(127, String.valueOf(e.getMessage()));
        }
    }

    private static Ended ended(List<String> command, Process process) throws IOException {
        try {
            process.getOutputStream().close();
            // Not the common pool: a few programs that hang would fill it.
            CompletableFuture<String> output =
                    CompletableFuture.supplyAsync(
                            () -> read(process.getInputStream()),
                            task -> READERS.newThread(task).start());
            if (!process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                return new Ended(
                        124, command.get(0) + " did not end within " + LIMIT.toSeconds() + " s");
            }
            return new Ended(
                    process.exitValue(), output.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return new Ended(124, command.get(0) + " left something behind that holds its output");
        } catch (ExecutionException e) {
            throw new AssertionError("reading its output fails in words", e);
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            return new Ended(130, "interrupted");
        }
    }

    private static String read(InputStream from) {
        try (from) {
            return new String(from.readNBytes(LIMIT_OUTPUT_BYTES), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
