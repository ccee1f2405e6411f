package flip.lab.e2e.scripts;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.CommandResult;
import flip.lab.e2e.fixture.Tools;
import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Release of an address by ip_down: what clients see, and in which order. */
@Tag("slow")
class ReleaseTest {
    private static final String ON_V0 = "{\"interface\":\"v0\"}";

    /** Line of a fake ss that lists a connection. Only a reset gets past it. */
    private static final String HAS_CLIENT = "case $* in *-K*) ;; *) echo ESTAB; exit ;; esac";

    private final Path folder;
    private final TwoHosts hosts;
    private final Tools tools;

    ReleaseTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        hosts = new TwoHosts();
        tools = new Tools(folder);
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "2001:db8::9"})
    void aClientIsResetAtOnce(String address) throws IOException {
        hosts.up(address, ON_V0);
        try (ServerSocket server = new Netns(hosts.host).call(() -> new ServerSocket(7000));
                Socket client = new Netns(hosts.neighbour).call(() -> new Socket(address, 7000));
                Socket accepted = server.accept()) {
            client.setSoTimeout(5000);
            accepted.getOutputStream().write(1);
            assertThat(client.getInputStream().read()).isEqualTo(1);

            tools.real("ip", "nft", "ss"); // Without sleep, no step is given up on a busy machine.
            assertThat(downWithTools(address).output()).isEmpty();

            assertThatThrownBy(() -> client.getInputStream().read()).hasMessage("Connection reset");
        }
    }

    /** The kernel may skip an address in a long list, while other addresses are removed. */
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "10.0.0.9/24", "10.9.0.9/24", "2001:db8::9", "2001:db8::9/64"})
    void anAddressThatTheListSkipsIsRemoved(String datum) throws IOException {
        tools.fake(
                "ip",
                "case $* in *'addr show'*) echo '[]' && exit ;; esac",
                "PATH=" + CommandResult.usualPath(),
                "exec ip \"$@\"");
        hosts.up(datum, ON_V0);
        assertThat(hosts.addresses("v0")).hasSize(1);

        CommandResult ran = downWithTools(datum);

        assertThat(ran.exitCode()).isZero();
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void connectionsAreResetBehindADropAndBeforeTheAddressGoes() throws IOException {
        tools.real("ip", "nft")
                .fake(
                        "ss",
                        HAS_CLIENT,
                        "cd \"${0%/*}\"",
                        "echo \"$@\" >>calls",
                        "ip -j addr show dev v0 >addresses",
                        "PATH=" + CommandResult.usualPath(),
                        "ip netns exec " + hosts.neighbour + " timeout 0.3 bash -c ': </dev/tcp/10.0.0.9/7000'",
                        "[ $? = 124 ] && echo silent >answer || echo answered >answer");
        hosts.up("10.0.0.9", ON_V0);

        assertThat(downWithTools("10.0.0.9").output()).isEmpty();

        assertThat(tools.calls()).containsExactly("-H -t -K src 10.0.0.9");
        assertThat(folder.resolve("answer")).hasContent("silent");
        assertThat(Files.readString(folder.resolve("addresses"))).contains("10.0.0.9");
        assertThat(hosts.addresses("v0")).isEmpty();
        await().atMost(10, SECONDS).until(() -> rules().isEmpty());
    }

    @Test
    void theDropIsLiftedWhenTheScriptIsEndedHalfWay() throws IOException {
        tools.real("ip", "nft").fake("ss", HAS_CLIENT, "kill -TERM $PPID", "exit 0");
        hosts.up("10.0.0.9", ON_V0);

        assertThat(downWithTools("10.0.0.9").exitCode()).isEqualTo(143);

        await().atMost(10, SECONDS).until(() -> rules().isEmpty());
    }

    @Test
    void theKernelLiftsTheDropWhenTheScriptIsKilledHalfWay() throws IOException {
        tools.real("ip", "nft").fake("ss", HAS_CLIENT, "kill -KILL $PPID", "exit 0");
        hosts.up("10.0.0.9", ON_V0);

        assertThat(downWithTools("10.0.0.9").exitCode()).isEqualTo(137);

        assertThat(answers("10.0.0.9")).isFalse();
        await().atMost(10, SECONDS).until(() -> answers("10.0.0.9"));
    }

    @Test
    void theNextReleaseRemovesTheTableOfAScriptThatWasKilled() throws IOException {
        tools.real("ip", "nft").fake("ss", HAS_CLIENT, "kill -KILL $PPID", "exit 0");
        hosts.up("10.0.0.9", ON_V0);
        assertThat(downWithTools("10.0.0.9").exitCode()).isEqualTo(137);
        assertThat(rules()).isNotEmpty();

        tools.fake("ss", HAS_CLIENT, "exit 0");
        assertThat(downWithTools("10.0.0.9").exitCode()).isZero();

        await().atMost(10, SECONDS).until(() -> rules().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "2001:db8::9"})
    void aHostWithoutNftablesAndSsReleasesAllTheSame(String address) throws IOException {
        tools.real("ip");
        hosts.up(address, ON_V0);

        assertThat(downWithTools(address).output()).isEmpty();

        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void aHostWhoseNftablesAndSsFailReleasesAllTheSame() throws IOException {
        tools.real("ip").fake("nft", "echo broken >&2; exit 1").fake("ss", HAS_CLIENT, "echo x >&2; exit 1");
        hosts.up("10.0.0.9", ON_V0);

        CommandResult ran = downWithTools("10.0.0.9");

        assertThat(ran.output()).isEmpty();
        assertThat(ran.exitCode()).isZero();
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void anAddressWithoutConnectionsAnswersUntilItIsRemoved() throws IOException {
        tools.real("ip", "ss").fake("nft", "echo nft >>\"${0%/*}/calls\"");
        hosts.up("10.0.0.9", ON_V0);

        assertThat(downWithTools("10.0.0.9").output()).isEmpty();

        assertThat(tools.calls()).isEmpty();
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void anAddressThatIsNotThereCostsNothing() throws IOException {
        tools.real("ip").fake("nft", "echo nft >>\"${0%/*}/calls\"");

        assertThat(downWithTools("10.0.0.9").exitCode()).isZero();

        assertThat(tools.calls()).isEmpty();
    }

    @Test
    void anAddressThatGoesWhileItIsReleasedIsReleased() throws IOException {
        tools.real("ip").fake("ss", HAS_CLIENT, "ip addr del 10.0.0.9/32 dev v0");
        hosts.up("10.0.0.9", ON_V0);

        CommandResult ran = downWithTools("10.0.0.9");

        assertThat(ran.output()).isEmpty();
        assertThat(ran.exitCode()).isZero();
    }

    @Test
    void anInterfaceThatGoesWhileItsAddressIsReleasedIsSuccess() throws IOException {
        tools.real("ip").fake("ss", HAS_CLIENT, "ip link del v0");
        hosts.up("10.0.0.9", ON_V0);

        CommandResult ran = downWithTools("10.0.0.9");

        assertThat(ran.output()).isEmpty();
        assertThat(ran.exitCode()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v0", "front0", "gone0"})
    void anIpThatCannotListIsNotTakenForAnAddressThatIsGone(String device) throws IOException {
        hosts.onHost("link", "property", "add", "dev", "v0", "altname", "front0");
        hosts.up("10.0.0.9", ON_V0);
        tools.fake("ip", "echo 'Cannot open netlink socket: Too many open files'", "exit 1")
                .fake("ifconfig", "echo 'v0: flags=4163<UP>'")
                .fake("uname", "echo Linux");

        CommandResult ran = downWithTools("10.0.0.9", "{\"interface\":\"%s\"}".formatted(device));

        assertThat(ran.output())
                .isEqualTo(
                        "ip_down: cannot list the addresses of %s: \"ip -j\" said: Cannot open netlink socket: Too many open files\n"
                                .formatted(device));
        assertThat(ran.exitCode()).isEqualTo(1);
        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/32");
    }

    @Test
    void anAddressThatCouldNotBeTakenOffIsToldEvenWhenNothingCanBeListedAnyMore() throws IOException {
        tools.fake(
                "ip",
                "here=${0%/*}",
                "[ ! -e $here/failing ] || exit 1",
                "PATH=" + CommandResult.usualPath(),
                "case $* in",
                "*del*) echo no memory; echo >$here/failing; exit 1 ;;",
                "esac",
                "exec ip \"$@\"");
        hosts.up("10.0.0.9", ON_V0);

        CommandResult ran = downWithTools("10.0.0.9");

        assertThat(ran.output()).isEqualTo("ip_down: cannot remove 10.0.0.9/32 from v0: no memory\n");
        assertThat(ran.exitCode()).isEqualTo(1);
    }

    private boolean answers(String address) {
        return new Netns(hosts.neighbour)
                .call(() -> InetAddresses.forString(address).isReachable(300));
    }

    private String rules() throws IOException {
        return CommandResult.out("ip", "netns", "exec", hosts.host, "nft", "list", "ruleset");
    }

    private CommandResult downWithTools(String datum) throws IOException {
        return downWithTools(datum, ON_V0);
    }

    private CommandResult downWithTools(String datum, String config) throws IOException {
        return hosts.in(
                Map.of("PATH", folder.toString()),
                List.of(TwoHosts.script("ip_down.sh").toString(), datum, config));
    }
}
