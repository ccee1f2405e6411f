package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the commands of the guides, with the files in examples/ and Debian's programs and units. */
@NeedsNamespaces
@Tag("long")
class GuidesTest {
    private static final String SHARED_ADDRESS = "10.0.0.50";
    private static final String ROUTED_ADDRESS = "192.0.2.50";

    @RegisterExtension
    private final SystemdHost first = new SystemdHost();

    @RegisterExtension
    private final SystemdHost second = new SystemdHost();

    @RegisterExtension
    private final SystemdHost arbiter = new SystemdHost();

    /** Also the switch and the client. */
    @RegisterExtension
    private final SystemdHost router = new SystemdHost();

    private final List<SystemdHost> owners = List.of(first, second);
    private final List<SystemdHost> servers = List.of(first, second, arbiter);

    @Test
    void threeAgentsOnOneMachineFailOverAndLeaveNoAddress() throws IOException {
        String page = Files.readString(Repository.root().resolve("docs/start/one-machine.md"));
        String commands = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());

        assertThat(first.run(commands))
                .contains("192.168.0.1 moved from flip1 to flip, because flip1 is down")
                .endsWith("the cluster is healthy; 192.168.0.1 is on flip1");
        assertThat(first.run("ip address")).doesNotContain("192.168.0.");
    }

    @Test
    void ownScriptsKeepEachWorkerOnOneServer() throws IOException {
        Guide guide = prepare("scripts", "web");
        connectBySwitch();

        guide.follow("Set it up");
        awaitWorkers(first, "billing");
        awaitWorkers(second, "mail");

        guide.follow("Try a failover");
        awaitWorkers(first, "");
        awaitWorkers(second, "billing mail");

        guide.follow("Undo it");
        awaitWorkers(second, "");
    }

    @Test
    void haproxyAnswersFromABalancerThatWorks() throws IOException {
        Guide guide = prepare("haproxy", "web");
        connectBySwitch();
        router.run("ip address add 10.0.0.11/24 dev br0");
        serve(router, "app");
        for (SystemdHost host : owners) {
            installUnit(host, "haproxy");
            host.run("mkdir -p /var/lib/haproxy/dev /run/haproxy; touch /dev/log");
        }

        first.run(
                "flip init web1=10.0.0.1 web2=10.0.0.2 arbiter=10.0.0.3 --address 10.0.0.50 --interface eth0 -o /run/readme.json");
        for (SystemdHost host : servers) {
            host.write("/etc/flip/flip.json", first.run("cat /run/readme.json"));
            host.run("systemctl enable --now flip");
        }
        awaitHealthy();

        guide.follow("Set it up");
        awaitBalancer("web1");
        awaitHealthy();
        for (int reloads = 0; reloads < 3; reloads++) {
            first.run("systemctl reload haproxy");
            awaitHealthy();
        }
        assertThat(first.run("flip events")).doesNotContain("is unfit");
        guide.follow("Try a failover");
        awaitBalancer("web2");
        guide.follow("Return to web1");
        awaitBalancer("web1");

        first.run("ip route add prohibit 10.0.0.11");
        awaitBalancer("web2");

        guide.follow("Undo it");
        awaitHealthy();
        assertThat(first.run("flip config")).doesNotContain("health");
    }

    @Test
    void postgresqlHasTheAddressOnlyOnItsPrimary() throws IOException {
        String version = first.run("ls -v /usr/lib/postgresql | tail -1");
        Guide guide = prepare("postgresql", "db").replace("15", version);
        connectBySwitch();
        for (SystemdHost host : owners) {
            installUnit(host, "postgresql@");
            host.run("rm -rf /etc/postgresql/*; ln -sfn /run /var/run");
            host.run("install -d -o postgres /var/lib/postgresql /var/log/postgresql /run/postgresql");
            host.run("pg_createcluster " + version + " main -- --no-sync");
        }
        String client = "psql -XAt 'postgresql://replicator:CHANGE-ME@10.0.0.50/postgres?connect_timeout=5' -c ";

        guide.follow("Set up replication");
        first.run(sql("CREATE TABLE orders (id int); GRANT ALL ON orders TO replicator"));
        guide.follow("Set up flip");
        router.awaitSuccess(client + "'INSERT INTO orders VALUES (41)'");
        awaitHealthy();
        first.awaitSuccess(sql("TABLE pg_stat_replication") + " | grep streaming");

        guide.follow("Stop the primary");
        second.awaitSuccess("flip status | grep 'on no server'");
        awaitNoOwner(SHARED_ADDRESS);

        guide.follow("Promote the replica");
        router.awaitSuccess(client + "'UPDATE orders SET id = 42'");
        first.awaitSuccess(sql("TABLE orders") + " | grep 42");
        awaitHealthy();
        assertThat(first.run("ip address")).doesNotContain(SHARED_ADDRESS);

        Guide exchanged = new Guide(guide.text(), Map.of("db1", second, "db2", first));
        exchanged.follow("Stop the primary");
        exchanged.follow("Promote the replica");
        router.awaitSuccess(client + "'UPDATE orders SET id = 43'");
        second.awaitSuccess(sql("TABLE orders") + " | grep 43");

        guide.follow("Undo it");
        awaitNoOwner(SHARED_ADDRESS);
    }

    @Test
    void birdAnnouncesTheAddressFromItsOwner() throws IOException {
        Guide guide = prepare("bird", "web");
        connectByRouter();
        List.of(first, second, router).forEach(host -> installUnit(host, "bird"));

        guide.follow("Set it up");
        awaitRoutedTo("web1");
        awaitHealthy();
        assertThat(router.run("birdc show route")).doesNotContain("web2");

        first.run("birdc disable flip");
        first.awaitSuccess("grep 'BIRD does not announce' /run/flip.log");
        awaitRoutedTo("web1");

        guide.follow("Try a failover");
        awaitRoutedTo("web2");
        guide.follow("Return to web1");
        awaitRoutedTo("web1");

        first.run("systemctl kill --kill-who=main --signal=STOP flip");
        awaitRoutedTo("web2");
        first.run("systemctl kill --kill-who=main --signal=CONT flip");
        awaitRoutedTo("web1");

        // The carrier stays, so only the hold time ends the old route.
        first.run("nft 'add table cut; add chain cut out { type filter hook output priority 0; policy drop; }'");
        awaitRoutedTo("web2");
        assertThat(first.run("ip address; birdc show route")).doesNotContain(ROUTED_ADDRESS);

        guide.follow("Undo it");
        awaitNoOwner(ROUTED_ADDRESS);
    }

    @Test
    void providerCallsAreRepeatedUntilTheRouteLeadsToTheOwner() throws IOException {
        String node = Command.run("node", "-p", "process.execPath").strip();
        Guide guide = prepare("provider", "web").replace(" node ", " " + node + " ");
        connectByRouter();

        guide.follow("Set it up");
        awaitHealthy();
        awaitRoutedTo("web1");

        guide.follow("Misdirect the route");
        first.awaitSuccess("grep 'the provider routes 192.0.2.50 to web2' /run/flip.log");
        awaitRoutedTo("web1");

        guide.follow("Fail over while calls fail");
        awaitRoutedTo("web2");
        assertThat(second.run("cat /run/flip.log")).contains("error: 503");
        guide.follow("Return to web1");
        awaitRoutedTo("web1");

        guide.follow("Undo it");
        awaitNoOwner(ROUTED_ADDRESS);
    }

    private Guide prepare(String name, String prefix) throws IOException {
        return Guide.prepare(name, Map.of(prefix + 1, first, prefix + 2, second, "arbiter", arbiter, "router", router));
    }

    private void connectBySwitch() {
        router.run("ip link add br0 up type bridge; ip address add 10.0.0.254/24 dev br0");
        for (int port = 1; port <= servers.size(); port++) {
            plugIn(port).run("ip address add 10.0.0.%d/24 dev eth0".formatted(port));
            router.run("ip link set eth%d master br0".formatted(port));
        }
    }

    private void connectByRouter() {
        router.run("sysctl net.ipv4.ip_forward=1");
        for (int port = 1; port <= servers.size(); port++) {
            plugIn(port)
                    .run("ip address add 10.0.%1$d.1/24 dev eth0; ip route add default via 10.0.%1$d.254"
                            .formatted(port));
            router.run("ip address add 10.0.%1$d.254/24 dev eth%1$d".formatted(port));
        }
        serve(first, "web1");
        serve(second, "web2");
    }

    /** Connects a server to the router's port of the same number, from 1, and returns it. */
    private SystemdHost plugIn(int port) {
        SystemdHost server = servers.get(port - 1);
        Command.run("ip link add eth0 netns %d type veth peer name eth%d netns %d"
                .formatted(server.pid(), port, router.pid())
                .split(" ", -1));
        server.run("ip link set eth0 up");
        router.run("ip link set eth%d up".formatted(port));
        return server;
    }

    private static void installUnit(SystemdHost host, String name) {
        host.run("cp /lib/systemd/system/%s.service /etc/systemd/system; systemctl daemon-reload".formatted(name));
    }

    /** Starts a web server on port 8080. */
    private static void serve(SystemdHost host, String answer) {
        host.write("/run/app.cfg", """
                frontend app
                    mode http
                    bind :8080
                    http-request return content-type text/plain string %s
                """.formatted(answer));
        host.run("systemd-run haproxy -n 100 -f /run/app.cfg");
    }

    private static String sql(String statement) {
        return "su - postgres -c \"psql -XAtc '%s'\"".formatted(statement);
    }

    private static void awaitWorkers(SystemdHost host, String queues) {
        host.awaitSuccess(
                "test \"$(systemctl --state=active | grep -Po '^ *worker@\\K\\w+' | xargs)\" = '%s'".formatted(queues));
    }

    private void awaitHealthy() {
        first.awaitSuccess("flip status");
    }

    private void awaitBalancer(String id) {
        router.awaitSuccess("curl -fsSI -m 2 %s | grep 'x-balancer: %s'".formatted(SHARED_ADDRESS, id));
    }

    private void awaitRoutedTo(String id) {
        arbiter.awaitSuccess("curl -fsS -m 2 %s:8080 | grep %s".formatted(ROUTED_ADDRESS, id));
    }

    private void awaitNoOwner(String address) {
        owners.forEach(host -> host.awaitSuccess("! ip address | grep -F " + address));
    }
}
