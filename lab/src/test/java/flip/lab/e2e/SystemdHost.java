package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A throwaway host for one test, with a real systemd as process 1. */
final class SystemdHost implements BeforeEachCallback, AfterEachCallback {
    private static final Path SCRIPT = Repository.root().resolve("lab/src/test/sh/systemd-host.sh");

    /** One block of a guide may install a package, and wait for the cluster twice. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);

    private final boolean hasFlip;
    private Optional<Process> started = Optional.empty();

    /** Process id of systemd. Zero until the host has its own root, so that no command runs outside. */
    private long systemd;

    /** A host that has the files of flip's package. */
    SystemdHost() {
        this(true);
    }

    private SystemdHost(boolean hasFlip) {
        this.hasFlip = hasFlip;
    }

    /** A host on which the test installs a package itself. */
    static SystemdHost withoutFlip() {
        return new SystemdHost(false);
    }

    @Override
    public void beforeEach(ExtensionContext test) throws IOException {
        boot("");
    }

    /** Boots the host in the network of a host of the laboratory. The caller must shut it down. */
    void bootAs(Host host) throws IOException {
        boot(host.namespace().name());
    }

    private void boot(String namespace) throws IOException {
        Path folder = Repository.newScratch("systemd");
        Path log = folder.resolve("boot.log");
        String deb = hasFlip ? Packages.deb().toString() : "";
        Process script = new ProcessBuilder(
                        "env", "FLIP_DEB=" + deb, "HOST_NETNS=" + namespace, "sh", SCRIPT.toString(), folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started = Optional.of(script);
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(Files.readAllLines(log)).contains("booting"));
        systemd = script.children()
                .flatMap(ProcessHandle::children)
                .findFirst()
                .orElseThrow()
                .pid();
        awaitSuccess("systemctl is-active sysinit.target");
    }

    /** Process id of the host's systemd, as this machine sees it. */
    long pid() {
        return systemd;
    }

    /** The host's network, for {@link Netns#call} only. */
    Netns network() {
        return new Netns("/proc/" + systemd + "/ns/net");
    }

    /** Copies a program of this machine to /usr/local/bin. The host does not see all folders. */
    void install(Path program, String name) {
        Command.run("install", program.toString(), "/proc/" + systemd + "/root/usr/local/bin/" + name);
    }

    /** Runs shell commands that must succeed, and returns their output. */
    String run(String commands) {
        Command.Result result = attempt(commands);
        assertThat(result.exitCode()).as("%s: %s", commands, result.output()).isZero();
        return result.output().strip();
    }

    /** Repeats shell commands until they succeed. */
    void awaitSuccess(String commands) {
        await().atMost(ClusterExtension.TIMEOUT).untilAsserted(() -> run(commands));
    }

    /** Adds the drop-in hardened.conf to the unit. It counts from the next start. */
    void harden() {
        run("ln -s /usr/share/flip/hardened.conf /etc/systemd/system/flip.service.d/; systemctl daemon-reload");
    }

    /** Writes a file for root alone. */
    void write(String file, String text) {
        run("umask 077; cat >%s <<'END'\n%s\nEND".formatted(file, text));
    }

    @Override
    public void afterEach(ExtensionContext test) throws IOException, InterruptedException {
        if (test.getExecutionException().isPresent() && systemd != 0) {
            System.err.println(
                    attempt("systemctl status flip || true; cat /run/flip.log").output());
        }
        shutDown();
    }

    void shutDown() throws IOException, InterruptedException {
        Process script = started.orElseThrow();
        script.getOutputStream().close();
        assertThat(script.waitFor(ClusterExtension.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    private Command.Result attempt(String commands) {
        return Command.attempt(
                "",
                COMMAND_TIMEOUT,
                "nsenter",
                "--all",
                "--target=" + systemd,
                "env",
                "-i",
                "PATH=" + CommandResult.usualPath(),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "FLIP_ARCHIVE=no",
                "sh",
                "-ec",
                commands);
    }
}
