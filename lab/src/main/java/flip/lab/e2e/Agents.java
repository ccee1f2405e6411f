package flip.lab.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Agents of one cluster. The launcher starts each on its own host, with its own folder. */
public final class Agents implements AutoCloseable {
    private static final int REPORTED_LINES = 60;
    private static final int REPORTED_EARLIER_LINES = 300;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

    /** Time limit for {@code flip recover}, longer than the command itself waits. */
    private static final Duration RECOVER_TIMEOUT = Duration.ofSeconds(90);

    /** The {@code Nice=} of flip.service, which weighs about as much as its {@code CPUWeight=}. */
    private static final int SERVICE_NICENESS = -10;

    private static final Duration START_POLL_PERIOD = Duration.ofMillis(100);

    private final Laboratory lab;
    private final ClusterFile file;
    private final Path launcher;
    private final Path folder = Repository.newScratch("agents");
    private final Map<String, Daemon> running = new TreeMap<>();

    private boolean hasPriority;

    private Agents(Laboratory lab, ClusterFile file, Path launcher) {
        this.lab = lab;
        this.file = file;
        this.launcher = launcher;
    }

    /** Creates the cluster, without any running agent. The agents write to a new folder. */
    public static Agents of(Laboratory lab, ClusterFile file) {
        return new Agents(lab, file, Repository.launcher());
    }

    /** Creates a cluster that runs the launcher and the scripts of any checkout of flip. */
    public static Agents ofCheckout(Path checkout, Laboratory lab, ClusterFile file) {
        ClusterFile own = file.copy();
        own.json().addProperty("scripts_dir", checkout.resolve("scripts").toString());
        return new Agents(lab, own, checkout.resolve("bin/flip"));
    }

    /**
     * Gives each agent the share of the processors that flip.service gives it, as soon as it answers. An agent that had
     * that share while Java starts would starve the running ones, and the test that watches them.
     */
    public Agents withPriority() {
        hasPriority = true;
        return this;
    }

    /** Starts the agent of every server in the file. */
    public void startAll() {
        file.serverIds().forEach(this::start);
    }

    /** Starts the agent of a server on the host of the same name, with the cluster's file. */
    public Daemon start(String id) {
        return start(id, id, file);
    }

    /** Starts an agent on a host, under an id and with a file that may be wrong. */
    public Daemon start(String host, String id, ClusterFile with) {
        return run(host, host, launch(write(host, host, with), id));
    }

    /** Gives the agent of a host another file, and has it read that. */
    public void reload(String host, ClusterFile with) {
        write(host, host, with);
        agent(host).signal(Daemon.HANG_UP);
    }

    /** Starts one more agent on a host, in the folder of the first, with a file of its own. */
    public Daemon startBeside(String host, String name, ClusterFile with) {
        return run(host, name, launch(write(host, name, with), host));
    }

    /** Runs shell commands that only affect the agent of a host, and then starts that agent. */
    public Daemon startAfter(String host, String shell) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", shell + " && exec \"$@\"", "sh"));
        command.addAll(launch(write(host, host, file), host));
        return run(host, host, command);
    }

    /** Starts an agent that sees the same files as another program on its host. */
    public Daemon startInside(Daemon machine, String host, String id, Path written) {
        List<String> command = new ArrayList<>(List.of("nsenter", "--mount=/proc/" + machine.pid() + "/ns/mnt", "--"));
        command.addAll(launch(written, id));
        return run(host, id, command);
    }

    /** Runs {@code flip recover} on a host for these servers, and returns its exit code. */
    public int recover(String host, String... lost) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of(launcher.toString(), "recover", "--lost"));
        command.addAll(List.of(lost));
        command.addAll(List.of("--yes", "-s", socket(host).toString()));
        Daemon recover = Daemon.start(lab.host(host), command, Map.of(), folder.resolve("recover.log"));
        if (!recover.awaitEnd(RECOVER_TIMEOUT)) {
            recover.kill();
            throw new IllegalStateException("flip recover does not end: " + recover.lines());
        }
        return recover.exitCode();
    }

    /** Runs {@code flip release} on a host, as a service manager does, and returns its exit code. */
    public int release(String host) {
        List<String> command = List.of(
                launcher.toString(), "release", "-c", write(host, host, file).toString(), "-n", host);
        Daemon release = Daemon.start(lab.host(host), command, Map.of(), folder.resolve("release.log"));
        if (!release.awaitEnd(RELEASE_TIMEOUT)) {
            release.kill();
            throw new IllegalStateException("flip release does not end: " + release.lines());
        }
        return release.exitCode();
    }

    /** Runs shell commands that only affect one command of flip, and then starts that. */
    public Daemon look(String host, String shell, String command) {
        List<String> words = List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                shell + " && exec \"$@\"",
                "sh",
                launcher.toString(),
                command,
                "-c",
                write(host, host, file).toString(),
                "-n",
                host);
        return Daemon.start(lab.host(host), words, Map.of(), folder.resolve(command + ".log"));
    }

    private Path write(String host, String name, ClusterFile with) {
        try {
            Files.createDirectories(dataDir(host));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return with.write(folder.resolve(name + ".json"), dataDir(host), socket(name));
    }

    private List<String> launch(Path written, String id) {
        return List.of(launcher.toString(), "agent", "-c", written.toString(), "-n", id);
    }

    private Daemon run(String host, String name, List<String> command) {
        Daemon daemon = Daemon.start(lab.host(host), command, Map.of(), folder.resolve(name + ".log"));
        running.put(name, daemon);
        if (hasPriority) {
            Thread.ofVirtual().start(() -> raisePriorityOnceStarted(daemon, socket(name)));
        }
        return daemon;
    }

    private static void raisePriorityOnceStarted(Daemon agent, Path socket) {
        while (!agent.awaitEnd(START_POLL_PERIOD)) {
            if (accepts(socket)) {
                agent.setNiceness(SERVICE_NICENESS);
                return;
            }
        }
    }

    private static boolean accepts(Path socket) {
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Latest agent that was started under this name. */
    public Daemon agent(String name) {
        Daemon daemon = running.get(name);
        if (daemon == null) {
            throw new IllegalArgumentException("no agent " + name + " was started: " + running.keySet());
        }
        return daemon;
    }

    /** Folder to which the agents of this cluster write. */
    public Path folder() {
        return folder;
    }

    /** Folder with the state file of the agent on this host. */
    public Path dataDir(String host) {
        return folder.resolve(host + "-data");
    }

    /** The management socket of the agent on this host. */
    public Path socket(String host) {
        return folder.resolve(host + ".sock");
    }

    /** Loses the disk of this host, with everything that its agent remembered. */
    public void wipeDisk(String host) {
        try (Stream<Path> found = Files.walk(dataDir(host))) {
            for (Path each : found.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Latest output of each agent, for the report of a failed test. */
    public String diagnostics() {
        StringBuilder text = new StringBuilder();
        running.forEach((name, daemon) -> {
            List<String> lines = daemon.lines();
            List<String> last = lines.subList(Math.max(0, lines.size() - REPORTED_LINES), lines.size());
            text.append("--- ").append(name).append(" (").append(lines.size()).append(" lines)\n");
            last.forEach(line -> text.append(line).append('\n'));
        });
        return text.toString();
    }

    /** Output of the agents that have been replaced by a restart, which {@link #diagnostics} leaves out. */
    public String earlierOutput() {
        StringBuilder text = new StringBuilder();
        running.forEach((name, daemon) -> {
            List<String> lines = daemon.earlierLines();
            if (!lines.isEmpty()) {
                text.append("--- %s before its last start (%d lines)\n".formatted(name, lines.size()));
                lines.subList(Math.max(0, lines.size() - REPORTED_EARLIER_LINES), lines.size())
                        .forEach(line -> text.append(line).append('\n'));
            }
        });
        return text.toString();
    }

    /** What each agent says of the cluster now, for the report of a failed test. */
    public String statuses() {
        StringBuilder text = new StringBuilder();
        running.forEach((name, daemon) -> text.append("--- status on %s: %s\n"
                .formatted(name, daemon.isRunning() ? status(name) : "ended with exit code " + daemon.exitCode())));
        return text.toString();
    }

    /** Asks on another thread, because an agent that hangs would never answer. */
    private String status(String name) {
        FutureTask<String> question =
                new FutureTask<>(() -> AgentStatus.ask(socket(name)).summary());
        Thread.ofPlatform().name("lab-status").daemon().start(question);
        try {
            return question.get(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return "no answer: " + e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "not asked, because the test was interrupted";
        } finally {
            question.cancel(true);
        }
    }

    @Override
    public void close() {
        for (Daemon daemon : running.values()) {
            if (daemon.isRunning()) {
                daemon.signal(Daemon.CONTINUE);
                daemon.kill();
            }
        }
        if (!running.values().stream().allMatch(each -> each.awaitEnd(Duration.ofSeconds(10)))) {
            throw new IllegalStateException("an agent survives: " + running.keySet());
        }
    }
}
