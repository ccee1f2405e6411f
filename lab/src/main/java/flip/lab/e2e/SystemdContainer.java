package flip.lab.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A throwaway host with a real systemd as process 1. It sees the files of this machine, but writes only to memory. It
 * also ends when this JVM is killed, because its script waits for the end of its standard input.
 */
public final class SystemdContainer implements AutoCloseable {
    private static final Path SCRIPT = Repository.root().resolve("lab/src/test/sh/systemd-host.sh");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);

    /** One block of a guide may install a package, and wait for the cluster twice. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);

    /** For each package, the class archives that the first host with it has made. */
    private static final Map<Path, Path> CLASS_ARCHIVES = new HashMap<>();

    private final Process script;

    /** Without an archive, the commands of this host do not spend the time to make one. */
    private boolean hasClassArchives;

    /** Process id of systemd. Zero until the host has its own root, so that no command runs outside. */
    private long systemd;

    private SystemdContainer(Process script) {
        this.script = script;
    }

    /**
     * Boots a host.
     *
     * @param deb a package whose files and class archives the host has
     * @param network the host of the laboratory whose network it uses; otherwise it gets an empty one
     * @param share a folder of this machine that the host has at /mnt/flip
     */
    public static SystemdContainer boot(Optional<Path> deb, Optional<Host> network, Optional<Path> share)
            throws IOException {
        Path folder = Repository.newScratch("systemd");
        Path log = folder.resolve("boot.log");
        SystemdContainer host = new SystemdContainer(new ProcessBuilder(
                        "env",
                        "FLIP_DEB=" + deb.map(Path::toString).orElse(""),
                        "HOST_NETNS=" + network.map(it -> it.namespace().name()).orElse(""),
                        "HOST_SHARE=" + share.map(Path::toString).orElse(""),
                        "sh",
                        SCRIPT.toString(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        try {
            host.awaitBoot(log);
            deb.ifPresent(host::installClassArchives);
        } catch (RuntimeException e) {
            host.close();
            throw e;
        }
        return host;
    }

    private void awaitBoot(Path log) {
        await("the boot, see " + log, () -> hasOwnRoot(log));
        systemd = script.children()
                .flatMap(ProcessHandle::children)
                .findFirst()
                .orElseThrow()
                .pid();
        await("systemd", () -> attempt("systemctl is-active sysinit.target").exitCode() == 0);
    }

    /** An installation makes the archives, which halve the cost of each start. That takes too long for every host. */
    private void installClassArchives(Path deb) {
        run("install -d /var/cache/flip");
        Path made;
        synchronized (CLASS_ARCHIVES) {
            made = CLASS_ARCHIVES.computeIfAbsent(deb, _ -> makeClassArchives());
        }
        Command.run("cp", "-aT", made.toString(), outside("/var/cache/flip"));
        hasClassArchives = true;
    }

    private Path makeClassArchives() {
        Path folder = Repository.newScratch("archives");
        run("FLIP_ARCHIVE=now flip --version");
        Command.run("cp", "-aT", outside("/var/cache/flip"), folder.toString());
        return folder;
    }

    private static boolean hasOwnRoot(Path log) {
        try {
            return Files.readAllLines(log).contains("booting");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException("timeout while waiting for " + what);
            }
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
    }

    /** Process id of the host's systemd, as this machine sees it. */
    public long pid() {
        return systemd;
    }

    /** The path at which this machine sees a file of the host. */
    public String outside(String file) {
        return "/proc/" + systemd + "/root" + file;
    }

    /** Runs shell commands that must succeed, and returns their output. */
    public String run(String commands) {
        Command.Result result = attempt(commands);
        if (result.exitCode() != 0) {
            throw new IllegalStateException(commands + ": " + result.output());
        }
        return result.output().strip();
    }

    /** Runs shell commands, until one of them fails. */
    public Command.Result attempt(String commands) {
        return Command.attempt(
                "",
                COMMAND_TIMEOUT,
                "nsenter",
                "--all",
                "--target=" + systemd,
                "env",
                "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "FLIP_ARCHIVE=" + (hasClassArchives ? "" : "no"),
                "sh",
                "-ec",
                commands);
    }

    /** Writes a file for root alone. */
    public void write(String file, String text) {
        run("umask 077; cat >%s <<'END'\n%s\nEND".formatted(file, text));
    }

    @Override
    public void close() {
        try {
            script.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await("the shutdown", () -> !script.isAlive());
    }
}
