package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Names and addresses of the hosts themselves, which may mean loopback, or go. */
@NeedsNamespaces
class HostNameTest {
    private static final Pattern GONE = Pattern.compile("the address on which this agent listens is gone");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The installer of Debian writes such a line. */
    @Test
    void aServerWhoseNameMeansLoopbackHearsTheOthersEvenWithoutANameServer() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        for (String server : file.serverIds()) {
            file.server(server).addProperty("ip", server + ".example.org");
        }

        for (String server : file.serverIds()) {
            String hosts = fixture.script(server + ".hosts", hostsOf(server), "rw-r--r--");
            fixture.agents().startAfter(server, "mount --bind " + hosts + " /etc/hosts");
        }

        fixture.awaitTable(ALL_UP);

        // No name has an address now, as if the name server were behind a moving address.
        file.serverIds().forEach(fixture::crash);
        fixture.awaitTable(ClusterExtension.NOBODY_HAS_ANY);
        file.serverIds().forEach(fixture::bootAndStart);
        fixture.awaitTable(ALL_UP);
    }

    /** The others keep no room for packets from another address, so a flood would crowd them out. */
    @Test
    @Tag("extras")
    void aServerWithANameSendsFromItsAddressWhateverItsRoutesPrefer() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        file.serverIds().forEach(id -> file.server(id).addProperty("ip", id + ".example.org"));
        Netns host = fixture.host("flip").namespace();
        String second = Hosts.NET + 200;
        host.ip("address", "add", second + "/24", "dev", Host.INTERFACE);
        host.ip("route", "replace", Hosts.NET + "0/24", "dev", Host.INTERFACE, "src", second);
        host.run(
                "nft",
                "add table ip t { chain c { type filter hook output priority 0; ip saddr " + second + " drop; }; }");
        String hosts = fixture.script("hosts", hostsOf("none"), "rw-r--r--");

        for (String server : file.serverIds()) {
            fixture.agents().startAfter(server, "mount --bind " + hosts + " /etc/hosts");
        }

        fixture.awaitTable(ALL_UP);
        assertThat(host.run("ss", "-Hun").lines()).hasSize(2).noneMatch(it -> it.contains(second));
        ClusterFile next = file.copy(); // Too long for a datagram.
        next.padBeyondADatagram();
        String path = fixture.script("next.json", next.json().toString(), "rw-------");
        fixture.ask("flip", "apply", path, "--yes");
    }

    @Test
    @Tag("extras")
    void aServerThatListensOnAllAddressesSendsFromItsOwnOnceItHasThat() {
        fixture.documented(Timings.TOLERANT).json().addProperty("bind", "0.0.0.0");
        Netns host = fixture.host("flip").namespace();
        String own = fixture.host("flip").ip();
        host.ip("address", "del", own + "/24", "dev", Host.INTERFACE);
        host.ip("address", "add", Hosts.NET + "200/24", "dev", Host.INTERFACE);
        fixture.agents().start("flip");
        await().atMost(TIMEOUT).until(() -> host.run("ss", "-Hun").lines().count() == 2);

        host.ip("address", "add", own + "/24", "dev", Host.INTERFACE);

        await().atMost(TIMEOUT).until(() -> host.run("ss", "-Hun").contains(own + ":"));
    }

    @Test
    @Tag("extras")
    void aServerThatLosesItsAddressSaysSoAndGoesOnWhenItIsBack() {
        fixture.documented(Timings.TOLERANT).policy("stop");
        fixture.agents().startAll();
        fixture.awaitTable(ALL_UP);
        Host flip1 = fixture.host("flip1");
        String own = flip1.ip() + "/24";

        flip1.namespace().ip("addr", "del", own, "dev", Host.INTERFACE);
        fixture.awaitTable(FLIP_HAS_BOTH);
        assertThat(fixture.agents().agent("flip1").awaitLine(GONE, TIMEOUT)).isTrue();
        fixture.awaitStatus(
                "flip1",
                status -> status.problems().toString().contains(flip1.ip() + " is not an address of this host"));

        flip1.namespace().ip("addr", "add", own, "dev", Host.INTERFACE);
        fixture.awaitTable(ALL_UP);
    }

    private String hostsOf(String server) {
        StringJoiner lines = new StringJoiner("\n", "127.0.0.1 localhost\n", "\n");
        for (Host host : fixture.lab().hosts().servers()) {
            String address = host.name().equals(server) ? "127.0.1.1" : host.ip();
            lines.add(address + " " + host.name() + ".example.org");
        }
        return lines.toString();
    }
}
