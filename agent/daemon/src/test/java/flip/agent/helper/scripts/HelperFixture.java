package flip.agent.helper.scripts;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.DriverStarter;
import flip.agent.os.ProcFs;
import flip.agent.os.ProcessLauncher;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.ItemRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An agent's side of the scripts, with a real helper process. The scripts {@code up} and {@code down} write who runs
 * them into a journal, and then wait while a file {@code NAME.waits} exists, and fail if {@code NAME.fails} does.
 */
final class HelperFixture implements AutoCloseable {
    static final DatumName ITEM = new DatumName("workers", "mail queue");
    static final Duration BOUND = Duration.ofSeconds(60);

    private static final String SCRIPT = """
            #!/bin/sh
            name=${0##*/}
            [ "$PPID" = %d ] && who=agent || who=helper
            echo $$ >"$name.pid"
            [ ! -e "$name.more" ] || . "./$name.more"
            echo "$name by $who" >>journal
            while [ -e "$name.waits" ]; do sleep 0.02; done
            [ ! -e "$name.fails" ] || { echo "it is stuck"; exit 1; }
            """;

    final Path folder;
    final ScriptSupervisor scripts;
    final Queue<String> losses = new ConcurrentLinkedQueue<>();
    volatile boolean isHelperBroken;

    /** More variables for the next helper. */
    final Map<String, String> environment =
            new ConcurrentHashMap<>(Map.of("FLIP_SAVED_JDK_JAVA_OPTIONS", "-Dof=agent"));

    private final ScriptRunner runner;
    private final Queue<DriverProcess> helpers = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private volatile long leaseEndNanos;

    HelperFixture(Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectories(program());
        for (String name : List.of("up", "down")) {
            if (!Files.exists(folder.resolve(name))) {
                Files.writeString(
                        folder.resolve(name),
                        SCRIPT.formatted(ProcessHandle.current().pid()));
                Files.setPosixFilePermissions(folder.resolve(name), PosixFilePermissions.fromString("rwx------"));
            }
        }
        runner = new ScriptRunner(new ScriptResolver(List.of(folder)));
        ScriptsDirs dirs = new ScriptsDirs(ImmutableList.of(folder), ImmutableSet.of());
        scripts = new ScriptSupervisor(runner, dirs, folder, this::startHelper);
        lease(Duration.ofHours(1));
    }

    private DriverProcess startHelper() throws IOException {
        if (isHelperBroken) {
            throw new IOException("there is no memory");
        }
        DriverProcess helper = DriverProcess.start(
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        program() + ":" + System.getProperty("java.class.path"),
                        ScriptHelperMain.class.getName(),
                        DriverStarter.lockIn(folder, ScriptSupervisor.NAME).toString()),
                environment);
        helpers.add(helper);
        return helper;
    }

    /** The first entry of the helper's class path, which stands for flip's jar. */
    Path program() {
        return folder.resolve("program");
    }

    void setPolicy(boolean needsLease) {
        scripts.use(Map.of(ITEM.system(), needsLease), needsLease);
    }

    /** Asks for a helper, and waits until it is ready. */
    void awaitHelper() {
        setPolicy(true);
        eventually(scripts::isHelperReady);
    }

    /** Waits until another helper than this one is ready. */
    void awaitSuccessorOf(long pid) {
        eventually(() -> helperPid() != pid && scripts.isHelperReady());
    }

    long helperPid() {
        return List.copyOf(helpers).getLast().pid();
    }

    void signalHelper(String signal) {
        ProcessLauncher.run(List.of("sh", "-c", "kill -%s %d".formatted(signal, helperPid())));
    }

    /** Renews the lease for the last time, as an agent does that hangs afterwards. */
    void lease(Duration length) {
        leaseEndNanos = System.nanoTime() + length.toNanos();
        scripts.renew(this::leaseLeft, Duration.ofMillis(100));
    }

    Duration leaseLeft() {
        return Duration.ofNanos(leaseEndNanos - System.nanoTime());
    }

    CompletableFuture<RunOutcome> alive() {
        return alive(ITEM);
    }

    CompletableFuture<RunOutcome> alive(DatumName item) {
        ScriptRun up = script("up", item);
        return request(item, up.with(up.id(), this::leaseLeft), Optional.of(script("down", item)));
    }

    CompletableFuture<RunOutcome> down() {
        return down(ITEM);
    }

    CompletableFuture<RunOutcome> down(DatumName item) {
        return request(item, script("down", item), Optional.empty());
    }

    private CompletableFuture<RunOutcome> request(DatumName item, ScriptRun run, Optional<ScriptRun> down) {
        CompletableFuture<RunOutcome> outcome = new CompletableFuture<>();
        scripts.run(new ItemRequest<>(item, run, down, true, outcome::complete, losses::add));
        return outcome.orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    private ScriptRun script(String name, DatumName item) {
        return new ScriptRun(
                ids.incrementAndGet(),
                name,
                List.of(item.datum(), ""),
                Map.of("FLIP_LEASE_MS", "0", "FLIP_ODD", "a b\n%ü"),
                folder,
                BOUND,
                name.equals("down"),
                ScriptRun.NO_LEASE);
    }

    void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text + "\n");
    }

    void set(String flag) throws IOException {
        write(flag, "");
    }

    void clear(String flag) throws IOException {
        Files.delete(folder.resolve(flag));
    }

    List<String> journal() throws IOException {
        Path file = folder.resolve("journal");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    void awaitJournal(String... lines) {
        await().atMost(BOUND).until(this::journal, List.of(lines)::equals);
    }

    long pidIn(String file) throws IOException {
        return Long.parseLong(Files.readString(folder.resolve(file)).strip());
    }

    static boolean isAlive(long pid) {
        return ProcessHandle.of(pid).map(ProcFs::canStillAct).orElse(false);
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20)).atMost(BOUND).until(condition);
    }

    @Override
    public void close() {
        scripts.close();
        helpers.forEach(DriverProcess::kill);
        runner.close();
    }
}
