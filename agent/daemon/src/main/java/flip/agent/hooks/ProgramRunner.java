package flip.agent.hooks;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.os.Threads;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptResolver.Found;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Program;
import flip.systems.catalog.RunAs;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ScriptEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the programs of checks, hooks and the witness, apart from {@code alive} and {@code down}. Thread-safe.
 *
 * <p>A program with arguments runs only if the file of this host has exactly these words. Otherwise whoever has the key
 * could make any program do anything.
 */
public final class ProgramRunner implements AutoCloseable {
    /** Checks whose children are killed together. A search for each would cost too much. */
    private static final int SWEEP_BATCH_SIZE = 10;

    private final BlockingQueue<Long> endedChecks = new LinkedBlockingQueue<>();
    private final ScriptResolver offered;
    private final ScriptResolver all;
    private final ServerId self;
    private final Path file;
    private long fileChangedMillis;
    private final Path workingDirectory;
    private final Set<Program> inOwnFile = ConcurrentHashMap.newKeySet();
    private final AtomicLong runs = new AtomicLong();

    /** Made for the first run, because most agents need none. */
    private Optional<ScriptRunner> runner = Optional.empty();

    /**
     * Makes a runner.
     *
     * @param file the configuration. It is read again for unknown words, because another server may have been reloaded
     *     first
     */
    public ProgramRunner(ScriptResolver offered, Settings settings, Path file) {
        this.file = file;
        this.offered = offered;
        all = new ScriptResolver(settings.scriptsDirs().folders(), settings.scriptsDirs()::trusts);
        self = settings.self();
        workingDirectory = settings.dataDir();
        inOwnFile.addAll(settings.programsInFile());
    }

    private void readFileIfChanged() {
        synchronized (inOwnFile) {
            long changed = file.toFile().lastModified();
            if (changed != fileChangedMillis
                    && ConfigurationFile.read(file, new LocalIdSource.Named(self.value()), false)
                            instanceof ReadResult.Accepted read) {
                inOwnFile.addAll(read.settings().programsInFile());
            }
            fileChangedMillis = changed;
        }
    }

    /** Looks for the file of a program. This may wait for a disk. */
    public Found find(Program program) {
        return whyNotOffered(program).<Found>map(Found.Missing::new).orElseGet(() -> all.find(program.name()));
    }

    private Optional<String> whyNotOffered(Program program) {
        if (program.arguments().isEmpty()) {
            return offered.whyNotOffered(program.name());
        }
        if (!inOwnFile.contains(program)) {
            readFileIfChanged();
        }
        return inOwnFile.contains(program)
                ? Optional.empty()
                : Optional.of("the file of this host does not have "
                        + program.name()
                        + " with these arguments: copy the file here");
    }

    /**
     * Runs a program, until the result is cancelled. Without arguments of its own, it gets those of a script.
     *
     * @param environment its {@link ScriptEnvironment}
     * @param sink takes each line that the program prints
     */
    public CompletableFuture<RunOutcome> run(
            Program program,
            Optional<RunAs> user,
            Datum datum,
            Map<String, String> environment,
            Duration limit,
            Consumer<String> sink) {
        List<String> arguments =
                program.arguments().isEmpty() ? List.of(datum.id(), datum.configJson()) : program.arguments();
        ScriptRun run = new ScriptRun(
                runs.incrementAndGet(),
                program.name(),
                arguments,
                environment,
                workingDirectory,
                limit,
                false,
                ScriptRun.NO_LEASE,
                user);
        return submit(program, run, sink);
    }

    /**
     * Runs a program that is not about a datum, in the root folder, until the result is cancelled.
     *
     * @param arguments follow those of the program
     * @param input standard input of the program
     * @param sink takes each line that the program prints
     */
    CompletableFuture<RunOutcome> run(
            Program program, List<String> arguments, String input, Duration limit, Consumer<String> sink) {
        ScriptRun run = new ScriptRun(
                runs.incrementAndGet(),
                program.name(),
                Stream.concat(program.arguments().stream(), arguments.stream()).toList(),
                Map.of(),
                Path.of("/"),
                limit,
                false,
                ScriptRun.NO_LEASE,
                Optional.empty(),
                input);
        return submit(program, run, sink);
    }

    private CompletableFuture<RunOutcome> submit(Program program, ScriptRun run, Consumer<String> sink) {
        CompletableFuture<RunOutcome> result = new CompletableFuture<>();
        Threads.reportIfFails(Threads.supplyAsync(() -> whyNotOffered(program))
                .thenCompose(refusal -> refusal.isPresent()
                        ? CompletableFuture.completedFuture(new RunOutcome.NotStarted(refusal.get()))
                        : start(run, sink, result))
                .exceptionally(fault -> new RunOutcome.NotStarted("the run failed inside flip: " + fault))
                .thenAccept(result::complete));
        return result;
    }

    private CompletableFuture<RunOutcome> start(ScriptRun run, Consumer<String> sink, CompletableFuture<?> result) {
        CompletableFuture<RunOutcome> started = runner().run(run, sink);
        Threads.reportIfFails(
                result.handle((outcome, fault) -> result.isCancelled() && runner().cancel(run.id(), Duration.ZERO)));
        if (isCheck(run.environment().getOrDefault(ScriptEnvironment.EVENT, ""))) {
            Threads.reportIfFails(started.thenRunAsync(() -> checkEnded(run.id()), Threads.POOL));
        }
        return started;
    }

    static boolean isCheck(String event) {
        return event.equals("health") || event.equals("check");
    }

    /** A check that leaves a child each time would use up the processes of the host. */
    private void checkEnded(long run) {
        endedChecks.add(run);
        if (endedChecks.size() >= SWEEP_BATCH_SIZE) {
            List<Long> ended = new ArrayList<>();
            endedChecks.drainTo(ended);
            runner().killChildren(ended);
        }
    }

    private synchronized ScriptRunner runner() {
        if (runner.isEmpty()) {
            runner = Optional.of(ScriptRunner.forHooks(all));
        }
        return runner.get();
    }

    @Override
    public synchronized void close() {
        runner.ifPresent(ScriptRunner::close);
    }
}
