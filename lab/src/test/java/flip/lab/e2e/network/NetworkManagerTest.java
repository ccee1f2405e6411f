package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Debian's NetworkManager has the clients' card of flip1. The heartbeats have their own network. */
@Tag("long")
@NeedsNamespaces
class NetworkManagerTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final SystemdHost owner = SystemdHost.withoutFlip();
    private String ownAddress = "";

    @BeforeEach
    void start() throws IOException {
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        Hosts hosts = fixture.lab().hosts();
        Iterator<String> heartbeats =
                fixture.segment().secondNetwork(hosts.servers()).iterator();
        hosts.servers().forEach(it -> file.server(it.name()).addProperty("ip", heartbeats.next()));
        owner.bootAs(fixture.host("flip1"));
        ownAddress = fixture.host("flip1").ip() + "/24";
        owner.run("""
                ip address flush dev eth0
                printf '[main]\\nplugins=keyfile\\ndns=none\\nno-auto-default=*\\n[keyfile]\\nunmanaged-devices=*,except:interface-name:eth0\\n' \\
                    >/etc/NetworkManager/NetworkManager.conf
                mkdir -p /run/dbus; ln -s /run /var/run
                systemd-run dbus-daemon --system --nofork --nopidfile
                """);
        owner.awaitSuccess("test -S /run/dbus/system_bus_socket");
        owner.run("systemd-run --unit=nm -p KillMode=process /usr/sbin/NetworkManager --no-daemon");
        owner.awaitSuccess(
                "nmcli connection add type ethernet ifname eth0 con-name lan ipv6.method disabled ip4 " + ownAddress);
        awaitOwnAddress();
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @AfterEach
    void shutDown() throws IOException, InterruptedException {
        owner.shutDown();
    }

    @Test
    void theHostGetsItsOwnAddressBackAfterEachTrouble() {
        long since = System.nanoTime();
        owner.run("nmcli connection up lan");
        awaitOwnAddress();
        fixture.awaitAnswer(FIRST, "flip1");
        assertThat(fixture.lab().timeline().since(since))
                .as("a quick reconfiguration")
                .noneMatch(it -> it.host().equals("flip"));

        owner.run("nmcli connection down lan; systemctl restart nm");
        awaitOwnAddress();
        fixture.awaitAllUp();

        fixture.segment().pullCables(fixture.lab().hosts().servers());
        owner.awaitSuccess("! ip address show dev eth0 | grep -F " + ownAddress);
        fixture.lab().timeline().staysAsItIs(Duration.ofSeconds(6)); // flip must have had time to put its address back.
        fixture.lab().hosts().servers().forEach(fixture.segment()::plugCable);
        awaitOwnAddress();
        fixture.awaitAnswer(FIRST, "flip1");

        owner.run("nmcli connection down lan");
        fixture.awaitAnswer(FIRST, "flip");
    }

    private void awaitOwnAddress() {
        owner.awaitSuccess(
                "nmcli -t -f NAME connection show --active | grep -x lan; ip address show dev eth0 | grep -F "
                        + ownAddress);
    }
}
