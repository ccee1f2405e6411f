package flip.agent.health;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import flip.systems.catalog.HttpOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The https checks of this host, which share a process of their own. Whoever answers for a target feeds Java's parsers
 * of certificates, and one answer can fill any heap. So the agent itself never speaks TLS. Thread-safe.
 */
final class HttpsChecks {
    /** Time for the start, and for an answer after its timeout. Then the process is killed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms4m",
            "-Xmx32m",
            "-Xss256k",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Dfile.encoding=UTF-8");

    private static final String ENDED = "the process for https has ended";

    private final List<String> command = new ArrayList<>();
    private final AtomicLong ids = new AtomicLong(HttpsWorker.READY);

    private volatile Optional<Worker> worker = Optional.empty();

    /**
     * Checks without a process. The first try starts it.
     *
     * @param javaOptions of the agent; their properties name the trusted certificates
     */
    HttpsChecks(String javaOptions) {
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Splitter.on(CharMatcher.whitespace())
                .splitToStream(javaOptions)
                .filter(it -> it.startsWith("-D"))
                .forEach(command::add);
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), HttpsWorker.class.getName()));
    }

    /** Starts the process if none runs, and waits for it. Returns why that fails. */
    Optional<String> prepare() {
        try {
            Worker present = started();
            return present.await(present.ready, TIMEOUT);
        } catch (IOException e) {
            return Optional.of("the process for https cannot start: " + e.getMessage());
        }
    }

    /** Returns why a check fails; empty if it passes. An interrupt does not end the wait. */
    Optional<String> failure(String url, HttpOptions options, Duration timeout) {
        return present()
                .map(it -> it.ask(ids.incrementAndGet(), url, options, timeout))
                .orElse(Optional.of(ENDED));
    }

    /** Ends the process. The event loop calls this, so it must not wait for a start that hangs. */
    void stop() {
        worker.ifPresent(Worker::kill);
    }

    private Optional<Worker> present() {
        return worker.filter(it -> !it.ended);
    }

    private synchronized Worker started() throws IOException {
        if (present().isEmpty()) {
            worker = Optional.of(new Worker(ProcessLauncher.helper(command).start()));
            Threads.POOL.execute(worker.orElseThrow()::read);
        }
        return worker.orElseThrow();
    }

    /** A process, and the answers that it owes. */
    private static final class Worker {
        private final Process process;
        private final Map<Long, CompletableFuture<Optional<String>>> owed = new ConcurrentHashMap<>();
        private final CompletableFuture<Optional<String>> ready = new CompletableFuture<>();
        private volatile boolean ended;

        Worker(Process process) {
            this.process = process;
            owed.put(HttpsWorker.READY, ready);
        }

        Optional<String> ask(long id, String url, HttpOptions options, Duration timeout) {
            CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
            owed.put(id, answer);
            try {
                String line = HttpsWorker.request(id, url, options, timeout);
                process.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
                process.getOutputStream().flush();
                return ended ? Optional.of(ENDED) : await(answer, timeout.plus(TIMEOUT));
            } catch (IOException e) {
                return Optional.of(ENDED);
            } finally {
                owed.remove(id);
            }
        }

        Optional<String> await(CompletableFuture<Optional<String>> answer, Duration limit) {
            if (!answer.isDone()) {
                Future<?> alarm = Threads.schedule(limit, this::kill);
                answer.join();
                alarm.cancel(false);
            }
            return answer.join();
        }

        /** Unlike the process, its handle does not wait for a thread that writes to the pipe. */
        void kill() {
            ended = true;
            process.toHandle().destroyForcibly();
        }

        void read() {
            String reason = ENDED;
            try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    List<String> words = Splitter.on(' ').limit(2).splitToList(line);
                    Long id = Longs.tryParse(words.get(0));
                    if (id == null || words.size() < 2) {
                        reason = ENDED + ": " + line; // Java itself has said something.
                    } else {
                        Optional.ofNullable(owed.get(id))
                                .ifPresent(it ->
                                        it.complete(Optional.of(words.get(1)).filter(why -> !why.isEmpty())));
                    }
                }
            } catch (IOException e) {
                reason = ENDED + ": " + e.getMessage();
            } finally {
                kill();
                Optional<String> failure = Optional.of(reason);
                owed.values().forEach(it -> it.complete(failure));
            }
        }
    }
}
