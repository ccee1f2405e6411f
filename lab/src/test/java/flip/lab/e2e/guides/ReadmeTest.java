package flip.lab.e2e.guides;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.Shell;
import flip.lab.e2e.fixture.SshLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The way of README.md from nothing to a running cluster, and the loss of one server. The commands run as they stand
 * there, on servers with a root file system each. Only what needs a real host is replaced: the operator's {@code ssh}
 * and {@code scp} reach a server without a login, and {@code systemctl} starts what the unit names. The witness is an
 * account behind a real sshd.
 */
@NeedsNamespaces
class ReadmeTest {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(5);

    private static final String WITNESS_IP = "192.0.2.10";
    private static final String MAKE_PACKAGE = "bin/package deb\n";

    private static final Pattern BLOCK = Pattern.compile("```(?:sh|json)?\n(.*?)```", Pattern.DOTALL);
    private static final Pattern SERVER = Pattern.compile("(\\w+)=(\\d+\\.\\d+\\.\\d+\\.\\d+)");
    private static final Pattern ADDRESS = Pattern.compile("--address (\\S+)");
    private static final Pattern KEY = Pattern.compile("\"key\": \"[^\"]*\"");

    /** A length of time with the blanks behind it, as {@code flip status} shows it. */
    private static final Pattern SINCE = Pattern.compile("(at least )?(\\d+d \\d+h|\\d+m \\d+s|\\d+\\.\\d s) *");

    /** Gives a server a name, and a root above that of this host. The mounts end with it. */
    private static final String BOOT = """
            echo "$1" >/proc/sys/kernel/hostname && mount -t tmpfs lab "$2" && cd "$2" &&
            mkdir upper work root &&
            mount -t overlay lab -o lowerdir=/,upperdir=upper,workdir=work root &&
            for each in proc sys dev; do mount --rbind "/$each" "root/$each" || exit; done &&
            exec chroot root sh -c 'echo booted; exec sleep infinity'
            """;

    private static final String SSH = """
            #!/bin/sh
            server=${1#root@}
            shift
            exec nsenter -t "$(cat "${0%/*}/$server")" -m -u -n -r -w -- env PATH="${PATH#*:}" FLIP_ARCHIVE=no sh -c "$*"
            """;

    private static final String SCP = """
            #!/bin/sh
            options=
            case $1 in -*) options=$1 && shift ;; esac
            to=${2#root@}
            cp $options "$1" "/proc/$(cat "${0%/*}/${to%%:*}")/root${to#*:}"
            """;

    private static final String SYSTEMCTL = """
            #!/bin/sh
            [ "$*" != 'reload haproxy' ] || { mkdir -p /run/haproxy && exec haproxy -D -f /etc/haproxy/haproxy.cfg; }
            [ "$*" = 'enable --now flip' ] || exit 1
            agent=$(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/flip.service)
            setsid $agent >/var/log/flip.log 2>&1 </dev/null &
            """;

    private final Map<String, String> servers = new TreeMap<>();
    private String readme = "";
    private String address = "";
    private Path folder = Path.of("");
    private Laboratory lab;

    @BeforeEach
    void bootTheServersOfTheReadme() throws IOException {
        readme = Files.readString(Repository.root().resolve("README.md"));
        String init = block("Set it up", 2);
        SERVER.matcher(init).results().forEach(each -> servers.put(each.group(1), each.group(2)));
        address = ADDRESS.matcher(init).results().findFirst().orElseThrow().group(1);
        folder = Repository.newScratch("readme");
        Files.createSymbolicLink(
                folder.resolve("bin"), Repository.root().resolve("bin").toRealPath());
        Files.createDirectory(folder.resolve("instead"));
        program(folder.resolve("instead/ssh"), SSH);
        program(folder.resolve("instead/scp"), SCP);
        Map<String, String> hosts = new TreeMap<>(servers);
        hosts.put("nas", WITNESS_IP);
        lab = Laboratory.open(List.copyOf(hosts.keySet()), List.of(address), QUESTION_PERIOD);
        lab.hosts().client().namespace().ip("address", "add", "10.0.0.254/24", "dev", "eth0");
        for (Map.Entry<String, String> host : hosts.entrySet()) {
            boot(host.getKey(), host.getValue());
        }
        SshLogins.allow(servers.values().stream().map(this::shell).toList(), shell(WITNESS_IP));
    }

    private void boot(String name, String ip) throws IOException {
        Host host = lab.host(name);
        host.namespace().ip("address", "add", ip + "/24", "dev", Host.INTERFACE);
        String otherSubnet = ip.equals(WITNESS_IP) ? "10.0.0.0/24" : "192.0.2.0/24";
        host.namespace().ip("route", "add", otherSubnet, "dev", Host.INTERFACE, "src", ip);
        Path disk = Files.createDirectory(folder.resolve(name));
        Daemon machine = Daemon.start(
                host,
                List.of("unshare", "--mount", "--uts", "sh", "-c", BOOT, "boot", name, disk.toString()),
                Map.of(),
                folder.resolve(name + ".log"));
        assertThat(machine.awaitLine(Pattern.compile("booted"), TIMEOUT))
                .as("%s boots: %s", name, machine.lines())
                .isTrue();
        Files.writeString(folder.resolve("instead").resolve(ip), machine.pid() + "\n");
        program(Path.of("/proc", machine.pid() + "/root", "usr/bin/systemctl"), SYSTEMCTL);
    }

    @AfterEach
    void close() {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void itsCommandsMakeAClusterThatLosesAServer() throws IOException {
        // Other tests need the same package, so it is made only once.
        assertThat(block("Set it up", 0)).contains(MAKE_PACKAGE);
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("target")).resolve("dist"),
                Packages.deb().getParent());
        run(block("Set it up", 0).replace(MAKE_PACKAGE, ""));
        String web1 = "ssh root@" + servers.get("web1") + " ";
        onEachServer(block("Set it up", 1));
        List<String> steps = block("Set it up", 2).replace("\\\n", "").lines().toList();
        assertThat(run(web1 + steps.get(0)))
                .containsSubsequence(
                        "flip witness USER@HOST",
                        steps.get(2),
                        "flip doctor --test-alert",
                        "systemctl enable --now flip");
        assertThat(run(web1 + steps.get(1))).contains("is ready as the witness");
        run(web1 + steps.get(2));
        // There is no mail server here. YearTest has one.
        onEachServer(block("Set it up", 3).replace(" --test-alert", ""));

        String status = block("Run it day to day", 0).replace("$ flip status\n", "");
        String owner = status.substring(0, status.indexOf(':'));
        awaitAnswer(owner::equals);

        assertThat(withoutKey(run(web1 + "cat /etc/flip/flip.json")).strip())
                .isEqualTo(withoutKey(block("Set it up", 4)).strip());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(withoutTimes(run("ssh root@" + servers.get(owner) + " flip status")))
                        .isEqualTo(withoutTimes(status)));

        lab.host(owner).crash();
        awaitAnswer(host -> !host.equals(owner));
    }

    private void onEachServer(String commands) {
        servers.values().forEach(ip -> shell(ip).run(commands));
    }

    private Shell shell(String ip) {
        return commands -> run("ssh root@%s 'cat >/run/commands; sh -e /run/commands' <<'END'\n%s\nEND"
                        .formatted(ip, commands))
                .strip();
    }

    /** Waits until a matching server answers under the address. */
    private void awaitAnswer(Predicate<String> isExpected) {
        assertThat(lab.answers().await(address, System.nanoTime(), answer -> isExpected.test(answer.host()), TIMEOUT))
                .as("answer under %s", address)
                .isPresent();
    }

    /** Runs commands on the operator's machine, in a folder like that of the project. */
    private String run(String commands) {
        Command.Result result = Command.attempt(
                "",
                COMMAND_TIMEOUT,
                "sh",
                "-ec",
                "cd \"$0\"; PATH=$0/instead:$PATH; export PATH\n" + commands,
                folder.toString());
        assertThat(result.exitCode()).as("%s%n%s", commands, result.output()).isZero();
        return result.output();
    }

    /** A block of code in a section of the page. */
    private String block(String section, int number) {
        String heading = "\n## " + section + "\n";
        int start = readme.indexOf(heading);
        assertThat(start).as("there is a section %s", section).isNotNegative();
        int end = readme.indexOf("\n## ", start + heading.length());
        List<String> blocks = BLOCK.matcher(readme.substring(start, end))
                .results()
                .map(each -> each.group(1))
                .toList();
        assertThat(blocks).hasSizeGreaterThan(number);
        return blocks.get(number);
    }

    private static void program(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String withoutKey(String json) {
        return KEY.matcher(json).replaceAll("the key");
    }

    private static String withoutTimes(String status) {
        return SINCE.matcher(status).replaceAll("T ").replaceAll("(?m) +$", "").strip();
    }
}
