package flip.agent.driver;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.common.collect.ImmutableSortedMap;
import flip.agent.fuzz.Limits;
import flip.agent.host.AddressWatch;
import flip.agent.os.PercentEncoding;
import flip.agent.script.ProcessThreads;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Fuzz test: whatever a driver says, and whenever it ends, each run has exactly one outcome, and each held datum is
 * reported as lost at most once. The address watch says the same lines. Each question to it then has at most one
 * answer.
 */
public final class DriverFuzz {
    private static final String NAME = "fuzzed";
    private static final String SYSTEM = "ip";
    private static final int BYTES_EACH = 2_000;
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("flip");

    private DriverFuzz() {}

    /** A process that says the input, and has ended when that was heard. */
    private static final class Saying extends Process {
        private final CountDownLatch heard = new CountDownLatch(1);
        private final InputStream said;

        Saying(byte[] input) {
            said = new ByteArrayInputStream(input) {
                @Override
                public void close() {
                    heard.countDown();
                }
            };
        }

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return said;
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public int waitFor() throws InterruptedException {
            heard.await();
            return 0;
        }

        @Override
        public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
            return heard.await(timeout, unit);
        }

        @Override
        public int exitValue() {
            if (heard.getCount() > 0) {
                throw new IllegalThreadStateException("it has not ended");
            }
            return 0;
        }

        @Override
        public void destroy() {
            throw new UnsupportedOperationException("a driver is killed, or its input closed");
        }

        @Override
        public Process destroyForcibly() {
            return this; // What it has said already is heard all the same.
        }

        @Override
        public Stream<ProcessHandle> descendants() {
            return Stream.empty();
        }

        @Override
        public long pid() {
            return 1;
        }
    }

    /** Counts the callbacks of one run. */
    private static final class Asked {
        private final Run run;
        private final AtomicInteger ended = new AtomicInteger();
        private final AtomicInteger succeeded = new AtomicInteger();
        private final AtomicInteger lost = new AtomicInteger();

        Asked(long id, Verb verb, String datum) {
            run = new Run(
                    id,
                    SYSTEM,
                    datum,
                    verb,
                    new ResourceAgent.Driver(NAME),
                    "{}",
                    ImmutableSortedMap.of(),
                    LONG,
                    LONG,
                    Supervision.NONE);
        }

        void askOf(Supervisor<Driver> driver) {
            driver.update(it -> it.run(run, this::ended, reason -> lost(reason), System.nanoTime()));
        }

        private void ended(RunOutcome runOutcome) {
            Limits.tell(runOutcome);
            ended.incrementAndGet();
            if (runOutcome instanceof RunOutcome.Succeeded) {
                succeeded.incrementAndGet();
            }
        }

        private void lost(String reason) {
            Limits.tell(reason);
            if (lost.incrementAndGet() > succeeded.get()) {
                throw new AssertionError(run.datum() + " is lost and was not held");
            }
        }

        void check() {
            if (ended.get() != 1) {
                throw new AssertionError(run.datum() + " ended " + ended + " times");
            }
        }
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> lines(input));
        Level level = LOG.getLevel();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        AtomicReference<Throwable> mistake = new AtomicReference<>();
        LOG.setLevel(Level.OFF);
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> mistake.set(thrown));
        try {
            driver(input);
            watch(input);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
            LOG.setLevel(level);
        }
        if (mistake.get() != null) {
            throw new AssertionError("while the driver was heard", mistake.get());
        }
    }

    private static void lines(byte[] input) {
        new String(input, StandardCharsets.UTF_8).lines().forEach(DriverFuzz::line);
    }

    private static void line(String line) {
        Limits.tell(DriverMessage.of(line));
        if (!PercentEncoding.decode(PercentEncoding.encode(line)).equals(line)) {
            throw new AssertionError("a name changes when it is told: " + line);
        }
        if (DriverMessage.shown(line).length() > DriverMessage.MAX_SHOWN_LENGTH) {
            throw new AssertionError("more is shown than a log can take");
        }
    }

    private static void driver(byte[] input) throws InterruptedException {
        CountDownLatch allAsked = new CountDownLatch(1);
        Saying process = new Saying(input);
        ProcessThreads threads = new ProcessThreads("flip-test");
        Supervisor<Driver> driver = new Supervisor<>(
                NAME,
                new Driver(NAME, LONG, new FallbackRelease(Runnable::run, Runnable::run)),
                () -> {
                    await(allAsked);
                    return new DriverProcess(process, Optional.of(Path.of("lock")));
                },
                new DriverTimeouts(LONG, LONG, DriverProcess.GRACE),
                threads);
        long now = System.nanoTime();
        driver.update(it -> it.renew(SYSTEM, now + LONG.toNanos(), now));
        // The clock is asked for first, as 1; these are then 2 to 5.
        List<Asked> all = List.of(
                new Asked(1, Verb.ALIVE, "a"),
                new Asked(2, Verb.ALIVE, "b c"),
                new Asked(3, Verb.DOWN, "a"),
                new Asked(4, Verb.DOWN, "d"));
        all.forEach(each -> each.askOf(driver));
        allAsked.countDown();
        process.waitFor();
        driver.close(Driver::close);
        threads.shutdown(); // With all that it would still do.
        all.forEach(Asked::check);
    }

    private static void watch(byte[] input) throws InterruptedException {
        CountDownLatch allAsked = new CountDownLatch(1);
        Saying process = new Saying(input);
        AtomicInteger answers = new AtomicInteger();
        Callable<DriverProcess> starter = () -> {
            await(allAsked);
            return new DriverProcess(process, Optional.empty());
        };
        try (AddressWatch watch = new AddressWatch(starter, LONG, LONG)) {
            watch.setEventListener(Limits::tell);
            watch.setWanted(true);
            watch.watch(SYSTEM, "a", "{}");
            watch.probe(SYSTEM, "d", "{}", hardware -> answers.incrementAndGet());
            watch.renew(LONG);
            allAsked.countDown();
            process.waitFor();
        }
        if (answers.get() > 1) {
            throw new AssertionError("a question has " + answers + " answers");
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
