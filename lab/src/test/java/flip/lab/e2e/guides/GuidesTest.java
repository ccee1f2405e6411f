package flip.lab.e2e.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.Guide;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.OpenConnections;
import flip.lab.e2e.fixture.SshLogins;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the commands of the guides, with the files in examples/ and Debian's programs and units. */
@NeedsNamespaces
@Tag("long")
class GuidesTest {
    private static final String SHARED_ADDRESS = "10.0.0.50";
    private static final String ROUTED_ADDRESS = "192.0.2.50";
    private static final String IPV6_HOST = "[2001:db8::50]";
    private static final String IS_READY = "su - postgres -c /etc/flip/scripts/is_ready";

    /**
     * The hosts share one kernel, so a reboot only restarts the services, under another boot id. The sandbox mounts a
     * /proc of its own, so the unit must be told to put that id there.
     */
    private static final String REBOOT = """
            systemctl stop haproxy flip
            cat /proc/sys/kernel/random/uuid >/run/boot_id
            printf '[Service]\\nBindReadOnlyPaths=/run/boot_id:/proc/sys/kernel/random/boot_id\\n' >/etc/systemd/system/flip.service.d/boot.conf
            systemctl daemon-reload
            systemctl start haproxy flip
            """;

    /**
     * Starts the job of {@code systemctl reboot}, which stops all services. This target then leaves systemd running.
     */
    private static final String SHUT_DOWN = """
            cp /lib/systemd/system/shutdown.target /etc/systemd/system
            printf '[Unit]\\nDefaultDependencies=no\\nRequires=shutdown.target\\nAfter=shutdown.target\\n' >/etc/systemd/system/reboot.target
            systemctl daemon-reload
            systemctl start reboot.target --job-mode=replace-irreversibly --no-block
            """;

    /** bin/test installs these programs from conda-forge. */
    private static final Path KUBERNETES = Repository.root().resolve("target/kubernetes/bin");

    @RegisterExtension
    private final SystemdHost first = new SystemdHost();

    @RegisterExtension
    private final SystemdHost second = new SystemdHost();

    @RegisterExtension
    private final SystemdHost arbiter = new SystemdHost();

    /** Also the switch, the client, and the host of the ssh witness. */
    @RegisterExtension
    private final SystemdHost router = new SystemdHost();

    private final List<SystemdHost> owners = List.of(first, second);
    private final List<SystemdHost> servers = List.of(first, second, arbiter);

    @Test
    void ownScriptsKeepEachQueueOnOneServer() throws IOException {
        Guide guide = prepare("scripts", "web");
        connectBySwitch();

        assertWorkersFailOver(guide, "ls /run/queues | sed -n 's/[.]on$//p'");
    }

    @Test
    void aPairKeepsEachInstanceOfAUnitOnOneServer() throws IOException {
        Guide guide = prepare("service", "web");
        connectBySwitch();
        allowWitness();

        assertWorkersFailOver(guide, "systemctl --state=active | grep -Po '^ *worker@\\K\\w+'");
    }

    /** Follows a guide with the queues billing and mail. The command lists those that are served on a host. */
    private void assertWorkersFailOver(Guide guide, String served) {
        guide.follow("Set it up");
        awaitWorkers(first, served, "billing");
        awaitWorkers(second, served, "mail");

        guide.follow("Try a failover");
        awaitWorkers(first, served, "");
        awaitWorkers(second, served, "billing mail");

        guide.follow("Undo it");
        awaitWorkers(second, served, "");
    }

    private Guide setUpHaproxy() throws IOException {
        Guide guide = prepare("haproxy", "web");
        connectBySwitch();
        router.run("ip address add 10.0.0.11/24 dev br0");
        router.write("/run/nginx.conf", """
                user root; daemon off; pid /run/nginx.pid; events {}
                http { access_log off; server { listen 8080; location / { return 200 app; } location /big { root /run; limit_rate 1m; } } }
                """);
        router.run("truncate -s 10M /run/big; mkdir -p /var/lib/nginx; systemd-run nginx -e stderr -c /run/nginx.conf");
        for (SystemdHost host : owners) {
            installUnit(host, "haproxy");
            host.run("mkdir -p /var/lib/haproxy/dev /run/haproxy; touch /dev/log");
        }
        allowWitness();

        guide.follow("Set it up");
        awaitBalancer("web1");
        awaitHealthy();
        return guide;
    }

    private static void turnOnLinger(Guide haproxy) throws IOException {
        Guide.read("linger", haproxy.hosts()).follow("Keep connections in a planned move");
    }

    @Test
    void haproxyAnswersFromABalancerThatWorks() throws IOException {
        Guide guide = setUpHaproxy();
        for (int reloads = 0; reloads < 3; reloads++) {
            first.run("systemctl reload haproxy");
            awaitHealthy();
        }
        assertThat(first.run("flip events"))
                .doesNotContain("is unhealthy", "fails its health check", "is failing its health check");

        router.run("ip address add 2001:db8::fe/64 dev br0 nodad");
        first.run("ip address add 2001:db8::1/64 dev eth0 nodad");
        second.run("ip address add 2001:db8::2/64 dev eth0 nodad");
        guide.follow("Add IPv6");
        awaitBalancer(IPV6_HOST, "web1");
        awaitBalancer("web1");

        guide.follow("Try a failover");
        awaitBalancer("web2");
        awaitBalancer(IPV6_HOST, "web2");
        guide.follow("Return to web1");
        awaitBalancer("web1");

        turnOnLinger(guide);
        rebootsInTurnBreakNoDownload();

        // One balancer loses the applications before the other one does, and nothing moves.
        first.run("ip route add prohibit 10.0.0.11");
        router.awaitSuccess("curl -sI -m 9 " + SHARED_ADDRESS + " | grep ' 503 '");
        await().during(Duration.ofSeconds(5))
                .atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> first.run("ip address | grep -F " + SHARED_ADDRESS));

        guide.follow("Undo it");
        awaitHealthy();
        assertThat(first.run("flip config")).doesNotContain("health");
    }

    /** Each owner reboots during a download of ten seconds. From its first reboot on, its agent runs in the sandbox. */
    private void rebootsInTurnBreakNoDownload() {
        owners.forEach(SystemdHost::harden);
        for (int turn = 0; turn < 3; turn++) {
            SystemdHost owner = owners.get(turn % 2);
            beginDownloadFrom(owner);

            assertThat(owner.run("flip drain --for-reboot 2>&1")).containsPattern("finishes \\d+ connection");
            owner.run(REBOOT);

            router.awaitSuccess("grep -x 0 /run/result");
            awaitBalancer(turn % 2 == 0 ? "web2" : "web1");
            owner.awaitSuccess("flip wait --ready --timeout 0s");
        }
        first.run("flip failback");
        awaitBalancer("web1");
    }

    private void beginDownloadFrom(SystemdHost owner) {
        owner.awaitSuccess("flip wait --healthy --timeout 0s; nft list tables | grep linger");
        router.run("rm -f /run/got /run/result; systemd-run sh -c 'curl -fsS -o /run/got %s/big; echo $? >/run/result'"
                .formatted(SHARED_ADDRESS));
        router.awaitSuccess("test -s /run/got");
    }

    /** A client keeps its connection busy, so each stop would last for all of linger unless notify reloads HAProxy. */
    @Test
    void withLingerAPlainRebootAndARestartOfTheAgentBreakNoDownload() throws IOException {
        turnOnLinger(setUpHaproxy());
        router.run("systemd-run --unit busy curl -fsS --fail-early --rate 20/s '%s/?[1-100000]'"
                .formatted(SHARED_ADDRESS));

        beginDownloadFrom(first);
        first.run(SHUT_DOWN);
        awaitBalancer("web2");
        second.awaitSuccess("flip status | grep 'web1 is stopping, and first finishes its open connections'");
        first.run("! systemctl reload haproxy");
        first.awaitSuccess("systemctl is-active reboot.target");
        router.awaitSuccess("grep -x 0 /run/result");
        first.run("! systemctl is-active haproxy");
        first.run(REBOOT);

        beginDownloadFrom(second);
        second.run("systemctl restart flip");
        router.awaitSuccess("grep -x 0 /run/result");
        awaitBalancer("web1");
        router.run("systemctl is-active busy");
        owners.forEach(host -> assertThat(host.run("cat /run/flip.log"))
                .contains("because the last one has ended")
                .doesNotContain("notify hook failed", "time limit"));

        beginDownloadFrom(first);
        // The agent takes signals within one second for a single one.
        first.run("systemctl stop --no-block flip; sleep 2; systemctl kill --kill-who=main flip");
        first.awaitSuccess("test $(systemctl is-active flip) = inactive");
        assertThat(first.run("cat /run/flip.log")).contains("because the agent was asked to stop a second time");
        awaitBalancer("web2");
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
        second.awaitSuccess("flip status | grep 'no owner'");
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
        awaitHealthy();

        String database = "postgresql@" + version + "-main";
        first.run(
                "systemctl stop flip; pg_ctlcluster --skip-systemctl-redirect %s main stop -m immediate; systemctl stop %s"
                        .formatted(version, database));
        second.awaitSuccess(sql("SELECT count(*) FROM pg_stat_wal_receiver") + " | grep -x 0");
        second.run(IS_READY);
        second.run("pg_ctlcluster " + version + " main promote");
        router.awaitSuccess(client + "'UPDATE orders SET id = 44'");
        first.run("systemctl start flip " + database);
        second.awaitSuccess("flip status | grep 'db1 is a stale primary'");
        for (String unit : List.of("flip", database)) {
            second.run("systemctl stop " + unit);
            first.awaitSuccess("flip status | grep 'no owner: the primary db1 is stale'");
            awaitNoOwner(SHARED_ADDRESS);
            second.run("systemctl start " + unit);
            router.awaitSuccess(client + "'TABLE orders' | grep 44");
        }
        aDivergedStandbyStaysStale(version);
        guide.follow("If the primary crashes");
        awaitHealthy();
        first.awaitSuccess(sql("TABLE orders") + " | grep 44");

        guide.follow("Undo it");
        awaitNoOwner(SHARED_ADDRESS);
    }

    /** The stale db1 has written a log of its own, so as a standby it answers queries, but cannot follow db2. */
    private void aDivergedStandbyStaysStale(String version) {
        first.run("su - postgres -c 'touch %1$s/main/standby.signal'; systemctl restart postgresql@%1$s-main"
                .formatted(version));
        first.awaitSuccess("grep 'forked off' /var/log/postgresql/*.log");
        first.run("pg_isready; ! " + IS_READY);
        second.awaitSuccess("flip status --json | grep 'has not streamed'");

        first.run("pg_ctlcluster " + version + " main promote");
        second.awaitSuccess("flip status | grep 'db1 is a stale primary'");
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

        guide.follow("Let the token expire");
        for (SystemdHost host : owners) {
            for (String id : List.of("web1", "web2")) {
                host.awaitSuccess("flip status --json | grep '" + id + " is deprioritized[^\"]*HTTP 401'");
            }
            host.run("flip status | grep 'degraded'; ! grep 'moved from' /run/flip.log");
        }
        awaitRoutedTo("web1");
        guide.follow("Renew the token");
        awaitHealthy();
        awaitRoutedTo("web1");

        guide.follow("Fail over while calls fail");
        awaitRoutedTo("web2");
        assertThat(second.run("cat /run/flip.log")).contains("error: 503");
        guide.follow("Return to web1");
        awaitRoutedTo("web1");

        guide.follow("Undo it");
        awaitNoOwner(ROUTED_ADDRESS);
    }

    @Test
    void connectionsThroughTheFirewallsOutliveADrainAndACrash() throws IOException {
        Guide guide = prepare("conntrackd", "fw");
        connectAsFirewalls();
        for (SystemdHost host : owners) {
            installUnit(host, "nftables");
            installUnit(host, "conntrackd");
        }
        guide.follow("Set up the firewalls");
        guide.follow("Set up flip");
        awaitHealthy();
        awaitGateway(first);

        try (OpenConnections connections = new OpenConnections()) {
            connections.open(10, router, new InetSocketAddress(ROUTED_ADDRESS, 8080), arbiter);
            connections.open(10, arbiter, new InetSocketAddress("192.0.2.254", 9000), router);
            awaitCopies(second, 20);

            connections.assertAllOutlive(() -> {
                guide.follow("Try a failover");
                awaitGateway(second);
            });
            connections.assertAllOutlive(() -> {
                guide.follow("Return to fw1");
                awaitGateway(first);
            });
            awaitCopies(second, 20);
            connections.assertAllOutlive(() -> {
                first.run(
                        "for port in 0 1 2; do ip link set eth$port down; done; systemctl kill --signal=KILL flip; systemctl stop conntrackd");
                awaitGateway(second);
            });

            // A firewall that boots knows no connection.
            first.run("systemctl stop flip; conntrack --flush");
            connections.assertAllOutlive(() -> {
                first.run("for port in 0 1 2; do ip link set eth$port up; done; systemctl start conntrackd flip");
                awaitGateway(first);
            });
        }

        guide.follow("Undo it");
        awaitNoOwner(SHARED_ADDRESS);
    }

    @Test
    void kubernetesHasItsAddressOnAReadyApiServer() throws IOException {
        assumeTrue(Files.exists(KUBERNETES), "bin/test needs micromamba to install Kubernetes");
        SystemdHost third = arbiter;
        Guide guide = Guide.prepare("kubernetes", Map.of("cp1", first, "cp2", second, "cp3", third));
        connectBySwitch();
        servers.forEach(GuidesTest::installKubernetes);
        String kubectl = "kubectl --kubeconfig /etc/kubernetes/super-admin.conf --request-timeout 5s ";

        guide.follow("Set up flip");
        router.awaitSuccess("arping -c 1 -I br0 " + SHARED_ADDRESS);
        // The first API server must also draw the address from another host.
        first.run("systemctl stop flip");
        router.awaitSuccess("arping -c 1 -I br0 " + SHARED_ADDRESS);
        first.run("systemctl start flip");
        guide.follow("Create the cluster");
        joinKubernetes(second, "10.0.0.2");
        joinKubernetes(third, "10.0.0.3");
        awaitHealthy();
        assertThat(first.run("ip address")).contains(SHARED_ADDRESS);
        third.run(kubectl + "create namespace shop");

        guide.follow("Try a failover");
        first.awaitSuccess("! ip address | grep -F " + SHARED_ADDRESS);
        third.awaitSuccess(kubectl + "get namespace shop");

        guide.follow("Bring cp1 back");
        awaitHealthy();
        assertThat(first.run("ip address")).doesNotContain(SHARED_ADDRESS);

        // This API server still accepts connections, but it is not ready.
        SystemdHost owner = second.run("ip address").contains(SHARED_ADDRESS) ? second : third;
        owner.run("systemctl stop etcd");
        owner.awaitSuccess("! ip address | grep -F " + SHARED_ADDRESS);
        owner.awaitSuccess(kubectl + "label --overwrite namespace shop open=yes");

        guide.follow("Undo it");
        servers.forEach(host -> assertThat(host.run("ip address")).doesNotContain(SHARED_ADDRESS));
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

    private void allowWitness() {
        router.run("ip address add 192.0.2.10/32 dev br0");
        owners.forEach(host -> host.run("ip route add 192.0.2.10 via 10.0.0.254"));
        SshLogins.allow(owners, router);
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

    /** The router is the outside, and the arbiter also has the server of the inside. */
    private void connectAsFirewalls() {
        connectBySwitch();
        router.run("ip address flush dev br0; ip link add br1 up type bridge; ip address add 192.0.2.254/24 dev br1");
        arbiter.run("ip address add 10.0.0.11/24 dev eth0; ip route add default via " + SHARED_ADDRESS);
        cable(first, "eth2", second, "eth2");
        for (int number = 1; number <= owners.size(); number++) {
            SystemdHost firewall = owners.get(number - 1);
            cable(firewall, "eth1", router, "out" + number);
            router.run("ip link set out%d master br1".formatted(number));
            firewall.run("ip address add 192.0.2.%1$d/24 dev eth1; ip address add 172.16.0.%1$d/30 dev eth2"
                    .formatted(number));
        }
    }

    /** Connects a server to the router's port of the same number, from 1, and returns it. */
    private SystemdHost plugIn(int port) {
        SystemdHost server = servers.get(port - 1);
        cable(server, "eth0", router, "eth" + port);
        return server;
    }

    private static void cable(SystemdHost host, String port, SystemdHost peer, String peerPort) {
        Command.run("ip link add %s netns %d type veth peer name %s netns %d"
                .formatted(port, host.pid(), peerPort, peer.pid())
                .split(" ", -1));
        host.run("ip link set " + port + " up");
        peer.run("ip link set " + peerPort + " up");
    }

    private static void installKubernetes(SystemdHost host) {
        for (String name : List.of("etcd", "etcdctl", "kube-apiserver", "kubectl")) {
            host.install(KUBERNETES.resolve(name), name);
        }
        host.install(KUBERNETES.resolve("kubeadm"), "kubeadm.real");
        host.install(Repository.root().resolve("lab/src/test/sh/kubeadm.sh"), "kubeadm");
        host.run("mkdir -p /etc/kubernetes/pki; ip route add default via 10.0.0.254");
    }

    private void joinKubernetes(SystemdHost host, String ip) {
        String authorities = first.run("cd /etc/kubernetes/pki; tar -c ca.* sa.* front-proxy-ca.* etcd/ca.* | base64");
        host.run("echo '%s' | base64 -d | tar -x -C /etc/kubernetes/pki".formatted(authorities));
        host.run("kubeadm join --control-plane-endpoint 10.0.0.50:6443 --apiserver-advertise-address " + ip
                + " 10.0.0.1");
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

    private static void awaitWorkers(SystemdHost host, String served, String queues) {
        host.awaitSuccess("test \"$(%s | xargs)\" = '%s'".formatted(served, queues));
    }

    private void awaitHealthy() {
        first.awaitSuccess("flip status");
    }

    private void awaitGateway(SystemdHost firewall) {
        firewall.awaitSuccess("flip status | grep '10.0.0.50 .* held'");
    }

    private static void awaitCopies(SystemdHost standby, int connections) {
        standby.awaitSuccess("test $(conntrackd -e | grep -c ESTABLISHED) = " + connections);
    }

    private void awaitBalancer(String id) {
        awaitBalancer(SHARED_ADDRESS, id);
    }

    private void awaitBalancer(String host, String id) {
        router.awaitSuccess("curl -fsSI -m 2 '%s' | grep 'x-balancer: %s'".formatted(host, id));
    }

    private void awaitRoutedTo(String id) {
        arbiter.awaitSuccess("curl -fsS -m 2 %s:8080 | grep %s".formatted(ROUTED_ADDRESS, id));
    }

    private void awaitNoOwner(String address) {
        owners.forEach(host -> host.awaitSuccess("! ip address | grep -F " + address));
    }
}
