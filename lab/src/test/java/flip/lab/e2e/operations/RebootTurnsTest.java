package flip.lab.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import flip.lab.e2e.Command;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs flip-reboot.service under real systemd. The hosts share one kernel, so their {@code reboot.target} stops flip,
 * and starts it again under another boot id. {@code YearTest} does that to a pair.
 */
@Tag("long")
@NeedsNamespaces
class RebootTurnsTest {
    private static final String REBOOT = """
            echo "$(date +%s%N) away" >>/run/journal
            systemctl stop flip
            rm /run/reboot-required
            [ ! -e /run/breaks ] || mv /run/breaks /run/dead
            id=$(mktemp) && cat /proc/sys/kernel/random/uuid >$id && mount --bind $id /proc/sys/kernel/random/boot_id
            sleep 3
            echo "$(date +%s%N) back" >>/run/journal
            systemctl start flip
            """;

    private static final String ASK = "touch /run/reboot-required; systemctl start --no-block flip-reboot.service";

    @RegisterExtension
    private final SystemdHost web1 = new SystemdHost();

    @RegisterExtension
    private final SystemdHost web2 = new SystemdHost();

    /** The arbiter, and also the switch. */
    @RegisterExtension
    private final SystemdHost third = new SystemdHost();

    @Test
    void neverTwoAreAwayAndOneThatReturnsBrokenHoldsTheOthersUp() {
        List<SystemdHost> servers = List.of(web1, web2, third);
        start(servers);
        web1.run("systemctl start flip-reboot.service; test ! -s /run/journal");

        servers.parallelStream().forEach(it -> it.run(ASK));

        awaitReboots(servers, servers.size());

        web1.run("touch /run/breaks; " + ASK);
        web1.awaitSuccess("test -e /run/dead && flip status | grep 'web1 fails its health check'");
        List<SystemdHost> others = servers.subList(1, servers.size());
        others.forEach(it -> it.run(": >/run/reboot.log; " + ASK));
        others.forEach(it -> it.awaitSuccess("grep 'waiting: it is the turn of web1' /run/reboot.log"));
        await().during(Duration.ofSeconds(8))
                .atMost(ClusterExtension.TIMEOUT)
                .until(() -> journal(servers).size() == 2 * (servers.size() + 1));

        web1.run("rm /run/dead");

        awaitReboots(servers, 2 * servers.size());
    }

    /** Without unattended-upgrades, Debian leaves no /run/reboot-required. */
    @Test
    void aKernelThatWasInstalledSinceTheBootAsksForOneReboot() {
        String wouldReboot = "rm -f /run/rebooted; systemctl start flip-reboot.service; test -e /run/rebooted";
        web1.run("""
                mount -t tmpfs none /boot; cd /etc/systemd/system
                sed '/^ExecStart=/d' /usr/lib/systemd/system/flip-reboot.service >flip-reboot.service
                echo 'ExecStart=touch /run/rebooted' >>flip-reboot.service
                systemctl daemon-reload; touch /boot/initrd.img-6.1.0-9-amd64""");
        web1.run("! { " + wouldReboot + "; }");

        // dpkg gives a file the time of its package.
        web1.run("touch -d 2020-01-01 /boot/vmlinuz-6.1.0-10-amd64; " + wouldReboot);

        // Whichever kernel the host has booted, as it may be pinned to an older one.
        web1.run("echo btime $(($(date +%s) + 1)) >/run/stat; mount --bind /run/stat /proc/stat");
        web1.run("! { " + wouldReboot + "; }");
    }

    private void start(List<SystemdHost> servers) {
        third.run("ip link add br0 up type bridge; ip address add 10.0.0.3/24 dev br0");
        for (int port = 1; port <= 2; port++) {
            SystemdHost host = servers.get(port - 1);
            String cable = "ip link add eth0 netns %d type veth peer name port%d netns %d";
            Command.run(cable.formatted(host.pid(), port, third.pid()).split(" ", -1));
            third.run("ip link set port%d up master br0".formatted(port));
            host.run("ip link set eth0 up; ip address add 10.0.0.%d/24 dev eth0".formatted(port));
        }
        web1.run(
                "flip init web1=10.0.0.1 web2=10.0.0.2 arbiter=10.0.0.3 --profile vm --address 10.0.0.50 --interface eth0");
        String file = web1.run("cat /etc/flip/flip.json")
                .replace("\"driver\"", "\"health\": [{\"file\": \"/run/dead\", \"exists\": false}], \"driver\"");
        for (SystemdHost host : servers) {
            host.write("/etc/flip/flip.json", file);
            host.write("/run/reboot.sh", REBOOT);
            host.write("/etc/systemd/system/reboot.target", "[Unit]\nWants=boot-again.service\nStopWhenUnneeded=yes");
            host.write("/etc/systemd/system/boot-again.service", "[Service]\nExecStart=/bin/sh -e /run/reboot.sh");
            host.run("""
                    mount -t tmpfs none /boot; cd /etc/systemd/system
                    cp /usr/lib/systemd/system/flip-reboot.* .
                    systemd-analyze verify ./flip-reboot.timer
                    mkdir flip-reboot.service.d
                    printf '[Service]\\nStandardOutput=append:/run/reboot.log\\nEnvironment=FLIP_ARCHIVE=no\\n' >flip-reboot.service.d/log.conf
                    echo FLIP_ARCHIVE=no >>/etc/default/flip
                    touch /run/journal; ip link set lo up
                    systemctl daemon-reload; systemctl start flip
                    """);
        }
        web1.awaitSuccess("flip status | grep 'healthy.*tolerates 1 more failure'");
    }

    private void awaitReboots(List<SystemdHost> servers, int count) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> journal(servers).size() == 2 * count);
        web1.awaitSuccess("flip status | grep 'healthy.*tolerates 1 more failure'");
        assertThat(String.join(" ", journal(servers))).matches("(away back ?)+");
    }

    /** The words of all hosts, by their time. */
    private static List<String> journal(List<SystemdHost> servers) {
        return servers.stream()
                .flatMap(it -> it.run("cat /run/journal").lines())
                .sorted()
                .map(it -> Splitter.on(' ').splitToList(it).get(1))
                .toList();
    }
}
