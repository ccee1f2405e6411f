package flip.lab.e2e.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.Guide;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SshLogins;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows docs/guides/witness.md with real stores behind NAT, and then the guides to importing and maintenance. The
 * agents run under hardened.conf.
 */
@NeedsNamespaces
@Tag("long")
class WitnessGuideTest {
    private static final String HAS_ADDRESS = "ip address | grep -F 10.0.0.50/";
    /** Refuses the sixth connection in 30 s, as {@code ufw limit ssh} does. */
    private static final String LIMIT_LOGINS = """
            nft -f - <<'EOF'
            table inet ufw {
                counter refused {}
                chain in {
                    type filter hook input priority 0
                    tcp dport 22 tcp flags syn limit rate over 2/minute burst 5 packets counter name refused reject
                }
            }
            EOF""";

    /** The agent knows a reboot by the id of the boot. */
    private static final String REBOOT = """
            systemctl stop flip
            cat /proc/sys/kernel/random/uuid >/run/boot_id
            mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
            systemctl start flip""";

    @RegisterExtension
    private final SystemdHost first = new SystemdHost();

    @RegisterExtension
    private final SystemdHost second = new SystemdHost();

    @RegisterExtension
    private final SystemdHost nas = new SystemdHost();

    /** The new machine for a dead web1. */
    @RegisterExtension
    private final SystemdHost spare = new SystemdHost();

    /** Also the switch. */
    @RegisterExtension
    private final SystemdHost router = new SystemdHost();

    private final List<SystemdHost> pair = List.of(first, second);

    @Test
    void aPairFailsOverThroughSshd() throws IOException {
        Guide guide = prepare("ssh");
        useAnSshAccount(guide);

        guide.follow("Start the pair");
        assertFailover();
        assertEitherServesAfterAShutdown();

        first.run("! flip witness ann@192.0.2.10 </dev/null"); // Its agent is stopped, so it has to ask.
        first.run("systemctl start flip");
        awaitReady();
        String key = first.run("cat /etc/flip/witness_key");
        nas.run("cd ~ann; rm -r flip-witness; sed -i /witness_claim/d .ssh/authorized_keys");
        guide.follow("Rebuild the witness");
        String stored = nas.run("ls ~ann/flip-witness | grep -x flip-setup; cat ~ann/.ssh/authorized_keys");
        guide.follow("Rebuild the witness");
        assertThat(nas.run("ls ~ann/flip-witness | grep -x flip-setup; cat ~ann/.ssh/authorized_keys"))
                .isEqualTo(stored);
        assertThat(first.run("cat /etc/flip/witness_key")).isEqualTo(key);

        nas.run("rm ~ann/.ssh/authorized_keys");
        first.run("rm -r /run/flip-ssh"); // A login that is being shared would still work.
        assertThat(first.run("! /usr/share/flip/scripts/witness_ssh.sh flip-1 a"))
                .startsWith("ssh failed: ")
                .doesNotContain("192.0.2.10");
    }

    /** Root's ssh accepts new keys without a question, so only the keys that are known can stop an impostor. */
    @Test
    void aHostThatAnswersWithAnotherKeyGetsNoLoginUntilTheOldKeyIsDeleted() throws IOException {
        prepare("ssh");
        String command = "flip witness ann@192.0.2.10";
        String forgetOwn = "ssh-keygen -R 192.0.2.10 -f /root/.ssh/known_hosts";
        String forgetPinned = "rm /etc/flip/witness_known_hosts";
        first.run("ssh ann@192.0.2.10 true");

        changeHostKey("ed25519");
        assertThat(first.run("! " + command)).contains(forgetOwn).doesNotContain(forgetPinned);
        changeHostKey("ecdsa");
        assertThat(first.run("! " + command)).contains(forgetOwn);
        nas.run("test ! -e ~ann/flip-witness");

        first.run(forgetOwn + "; " + command + "; " + command);
        String pinned = first.run("cat /etc/flip/witness_known_hosts");
        nas.run("rm -r ~ann/flip-witness");
        changeHostKey("ed25519");
        assertThat(first.run("! " + command)).contains(forgetPinned).doesNotContain(forgetOwn);
        // The pinned key also counts if root's own ssh has accepted the new one meanwhile, here under an alias.
        first.run(
                "printf '\\nHost nas\\nHostName 192.0.2.10\\nHostKeyAlias box\\n' >>/root/.ssh/config; ssh ann@nas true");
        assertThat(first.run("! flip witness ann@nas")).contains(forgetPinned);
        nas.run("test ! -e ~ann/flip-witness");
        assertThat(first.run("cat /etc/flip/witness_known_hosts")).isEqualTo(pinned);

        assertThat(first.run(forgetPinned + "; flip witness ann@nas")).contains("is ready as the witness");
    }

    private void changeHostKey(String type) {
        nas.run("""
                kill $(cat /run/sshd.pid); while [ -e /run/sshd.pid ]; do sleep 0.1; done
                rm -f /run/host_key; ssh-keygen -q -t %s -N '' -f /run/host_key
                /usr/sbin/sshd -h /run/host_key""".formatted(type));
        nas.awaitSuccess("test -s /run/sshd.pid");
    }

    /** Both servers are behind one NAT, so they share the limit. */
    @Test
    void aPairStaysBelowTheLoginLimitOfUfw() throws IOException {
        Guide guide = prepare("ssh");
        useAnSshAccount(guide);
        guide.follow("Start the pair");
        awaitReady();
        assertThat(first.run("stat -c %U:%a /run/flip/ssh")).isEqualTo("root:700");
        nas.run(LIMIT_LOGINS);

        first.run("systemctl stop flip");
        for (int restarts = 0; restarts < 2; restarts++) {
            second.awaitSuccess(HAS_ADDRESS);
            second.run("systemctl restart flip");
        }
        second.awaitSuccess(HAS_ADDRESS);
        second.run("systemctl stop flip; ! pgrep -f '^ssh: /run/flip/'");
        first.run("systemctl start flip");

        first.awaitSuccess(HAS_ADDRESS);
        assertThat(nas.run("nft list counter inet ufw refused")).contains("packets 0 ");
    }

    @Test
    void aSharedConnectionThatHasDiedOrWhoseSettingsHaveChangedIsReplaced() throws IOException {
        useAnSshAccount(prepare("ssh"));
        String claim = "/usr/share/flip/scripts/witness_ssh.sh flip-1 a";
        first.run(claim);
        String port = first.run("ss -Htnp dst 192.0.2.10 | awk '{ sub(/.*:/, \"\", $4); print $4 }'");

        // Like a NAT that has forgotten the connection, the router drops its packets without a word.
        router.run("nft 'add table lost; add chain lost in { type filter hook forward priority 0; tcp sport %s drop; }'"
                .formatted(port));
        assertThat(first.run("timeout 10 " + claim)).isEqualTo("a");

        // A NAS that has to spin its disks up is slow to find the key.
        nas.write("/etc/ssh/slow_keys", "#!/bin/sh\nsleep 3; cat /home/ann/.ssh/authorized_keys");
        nas.run(
                "chmod 700 /etc/ssh/slow_keys; kill $(cat /run/sshd.pid); while [ -e /run/sshd.pid ]; do sleep 0.1; done; /usr/sbin/sshd -o AuthorizedKeysFile=none"
                        + " -o AuthorizedKeysCommand=/etc/ssh/slow_keys -o AuthorizedKeysCommandUser=root");
        assertThat(first.run("echo '# changed' >>/etc/flip/witness_ssh.conf; " + claim))
                .isEqualTo("a");

        first.run("sed -i 's/^User .*/User bob/' /etc/flip/witness_ssh.conf");
        assertThat(first.run("! " + claim)).contains("Permission denied");
    }

    @Test
    void aKeepalivedPairMovesOverIsPatchedAndOutlivesAServerThatDiesInAShutdown() throws IOException {
        Guide witness = prepare("ssh");
        // The sandbox has a /proc of its own, which would hide the new id of a boot.
        pair.forEach(host -> host.run("rm /etc/systemd/system/flip.service.d/hardened.conf"));
        // The hosts have the files of the package already.
        Guide importing = Guide.read("importing", witness.hosts()).replace("apt-get install", "true");
        startKeepalived(importing);
        nas.run("systemd-run -p StandardOutput=file:/run/mail /usr/bin/python3 -u -m aiosmtpd -n -l 192.0.2.10:25");
        nas.awaitSuccess("ss -ltn | grep -F :25");

        importing.follow("Prepare");
        useAnSshAccount(witness);
        importing.follow("Import");
        importing.follow("Switch over");
        awaitReady();
        first.awaitSuccess(HAS_ADDRESS);
        for (SystemdHost host : pair) {
            host.run("! pgrep keepalived; systemctl show -p After flip | grep -F haproxy.service");
        }
        assertThat(first.run("systemctl enable keepalived; flip doctor --json; systemctl disable keepalived"))
                .contains("also manages 10.0.0.50");
        assertThat(first.run("flip doctor --json")).doesNotContain("also manages");
        assertThat(nas.run("grep -c '^To: ops@example.com' /run/mail")).isEqualTo("2");

        maintenance(first).follow("Patch and reboot");
        awaitReady();

        maintenance(first).follow("Shut the site down");
        replaceFirstBySpare();
        second.run("systemctl start flip");
        maintenance(spare).follow("Start the site again");
        second.awaitSuccess(HAS_ADDRESS);

        startHaproxy(spare);
        maintenance(spare).follow("Replace a dead server");
        assertTheSpareTakesOver();
    }

    @Test
    void aServerThatDiesWithTheCastingVoteIsReplacedAfterARecovery() throws IOException {
        Guide witness = prepare("ssh");
        useAnSshAccount(witness);
        witness.follow("Start the pair");
        awaitReady();
        second.run("systemctl stop flip");
        replaceFirstBySpare();
        second.run("systemctl start flip");
        second.awaitSuccess("flip status | grep 'no quorum.*casting vote.*web1\\|no quorum.*web1.*casting vote'");
        second.run("! " + HAS_ADDRESS);

        maintenance(spare).follow("Serve without a dead server");
        second.awaitSuccess(HAS_ADDRESS);

        maintenance(spare).follow("Replace a dead server");
        assertTheSpareTakesOver();
    }

    @Test
    void aPairFailsOverThroughSeaweedFs() throws IOException {
        Guide guide = useABucket();

        guide.follow("Start the pair");
        assertFailover();
        assertEitherServesAfterAShutdown();

        first.run("sed -i s/SECRET_KEY/wrong/ /etc/flip/witness_s3.conf");
        assertThat(first.run("! /usr/share/flip/scripts/witness_s3.sh flip-1 a"))
                .contains("403 SignatureDoesNotMatch");
    }

    /** The hosts may not see the folder of that curl, so it runs from this machine, in the network of web1. */
    @Test
    void theCurlOfUbuntu2204SignsForAUrlWithAPort() throws IOException {
        Path programs = Repository.root().resolve("target/old-curl/bin");
        assumeTrue(Files.isExecutable(programs.resolve("curl")), "curl 7.81 is not installed");
        useABucket();

        String answers = Command.run(
                "nsenter",
                "--net",
                "--target=" + first.pid(),
                "env",
                "-i",
                "PATH=" + programs + ":/usr/bin:/bin",
                "WITNESS_CONF=/proc/" + first.pid() + "/root/etc/flip/witness_s3.conf",
                "sh",
                "-c",
                "$0 flip-1 a && $0 flip-1 b",
                Repository.root().resolve("scripts/witness_s3.sh").toString());

        assertThat(answers).isEqualTo("a\na\n");
    }

    private Guide useABucket() throws IOException {
        Optional<Path> weed = Stream.of(System.getenv("PATH").split(":", -1))
                .map(folder -> Path.of(folder, "weed"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(weed.isPresent(), "SeaweedFS is not installed");
        Guide guide =
                prepare("s3").replace("https://BUCKET.s3.eu-central-1.amazonaws.com", "http://192.0.2.10:8333/flip");
        Command.run("cp", weed.orElseThrow().toString(), "/proc/" + nas.pid() + "/root/run/weed");
        nas.write("/run/s3.json", """
                {"identities": [{"name": "flip", "actions": ["Read", "Write"],
                                 "credentials": [{"accessKey": "ACCESS_KEY", "secretKey": "SECRET_KEY"}]}]}
                """);
        // By default it makes seven volumes for a new bucket, and stalls meanwhile.
        nas.run(
                "mkdir /run/data; systemd-run -E WEED_MASTER_VOLUME_GROWTH_COPY_1=1 /run/weed server -dir=/run/data -ip=192.0.2.10"
                        + " -master.volumeSizeLimitMB=8 -volume.max=100 -s3 -s3.config=/run/s3.json");
        nas.awaitSuccess("curl -fsS -m 5 -X POST 192.0.2.10:8888/buckets/flip/");
        guide.follow("Use a bucket");
        first.awaitSuccess("for n in 1 2 3; do /usr/share/flip/scripts/witness_s3.sh flip-warm-up-$n a; done");
        return guide;
    }

    @Test
    void twoFoldersThatAreNotSharedAreAProblemBeforeAnyFailure() throws IOException {
        Guide guide = prepare("dir");
        pair.forEach(host -> host.run("mkdir -p /mnt/flip/share; mount -t tmpfs -o mode=755 own /mnt/flip/share"));
        guide.follow("Use a shared directory");
        second.run("mkdir /mnt/flip/share/claims");

        guide.follow("Start the pair");

        pair.forEach(host -> host.awaitSuccess("flip status | grep -F '[witness_split]'"));
    }

    @Test
    void doctorFindsThatWebDavOfNginxIsNoWitness() throws IOException {
        prepare("dir");
        nas.write("/run/nginx.conf", """
                daemon off; user root; pid /run/nginx.pid; events {}
                http { access_log off; server { root /run/dav; dav_methods PUT; } }
                """);
        nas.run("mkdir -p /run/dav /var/lib/nginx /var/log/nginx; systemd-run /usr/sbin/nginx -c /run/nginx.conf");
        nas.awaitSuccess("curl -s -m 5 192.0.2.10");
        first.run("flip init web1=10.0.0.1 web2=10.0.0.2 --witness dir --address 10.0.0.50 --interface eth0");
        first.run("mkdir -p /etc/flip/scripts; sed -i s/witness_dir/webdav/ /etc/flip/flip.json");
        first.write("/etc/flip/scripts/webdav", """
                #!/bin/sh
                curl -s -o /dev/null -X PUT -H 'If-None-Match: *' -d "$2" "192.0.2.10/$1"
                curl -fsS "192.0.2.10/$1"
                """);

        assertThat(first.run("chmod 755 /etc/flip/scripts/webdav; ! flip doctor --json"))
                .contains("both servers could get the casting vote");
    }

    /** Connects the hosts, and returns the guide for this kind of witness. */
    private Guide prepare(String kind) throws IOException {
        router.run("ip link add br0 up type bridge; ip address add 10.0.0.254/24 dev br0");
        for (int port = 1; port <= pair.size(); port++) {
            plugIn(pair.get(port - 1), port, "10.0.0." + port);
            pair.get(port - 1).run("ip route add default via 10.0.0.254");
            router.run("ip link set eth%d master br0".formatted(port));
        }
        plugIn(nas, 3, "192.0.2.10");
        router.run("""
                ip address add 192.0.2.1/24 dev eth3; sysctl net.ipv4.ip_forward=1
                nft 'add table nat; add chain nat out { type nat hook postrouting priority 100; oif eth3 masquerade; }'
                """);
        Guide guide = Guide.prepare("witness", Map.of("web1", first, "web2", second, "nas", nas))
                .replace("--witness ssh", "--witness " + kind);
        pair.forEach(SystemdHost::harden);
        SshLogins.allow(List.of(first, second, spare), nas);
        return guide;
    }

    private void useAnSshAccount(Guide guide) {
        guide.follow("Use an ssh account");
        assertThat(first.run("ssh -q ann@192.0.2.10 whoami")).isEqualTo("ann");
    }

    /** Runs keepalived with the file that the guide shows, until web1 is the master. */
    private void startKeepalived(Guide importing) {
        String file = importing.text().substring(importing.text().indexOf("global_defs {"));
        file = file.substring(0, file.indexOf("```"));
        for (SystemdHost host : pair) {
            startHaproxy(host);
            host.run("mkdir -p /etc/keepalived; cp /lib/systemd/system/keepalived.service /etc/systemd/system");
            host.write("/etc/keepalived/keepalived.conf", host.equals(first) ? file : file.replace("150", "100"));
            host.run("ln -sfn /run /var/run; systemctl daemon-reload; systemctl enable --now keepalived");
        }
        first.awaitSuccess(HAS_ADDRESS);
        second.awaitSuccess("! " + HAS_ADDRESS);
    }

    /** The check of the guide looks only for a process of this name. */
    private static void startHaproxy(SystemdHost host) {
        host.run("cp /bin/sleep /usr/local/bin/haproxy; systemd-run /usr/local/bin/haproxy infinity");
    }

    /** A host cannot boot again, so only its agent stops and starts. */
    private Guide maintenance(SystemdHost web1) throws IOException {
        return Guide.read("maintenance", Map.of("web1", web1, "web2", second))
                .replace("systemctl reboot", REBOOT)
                .replace("systemctl poweroff", "systemctl stop flip")
                .replace("--lost web1", "--lost web1 --yes");
    }

    /** Cuts web1 off for good, and connects an empty machine with its name and address. */
    private void replaceFirstBySpare() throws IOException {
        router.run("ip link delete eth1");
        Guide.prepare("maintenance", Map.of("web1", spare));
        spare.harden();
        plugIn(spare, 1, "10.0.0.1");
        spare.run("ip route add default via 10.0.0.254");
        router.run("ip link set eth1 master br0");
    }

    private void assertTheSpareTakesOver() {
        awaitReady(List.of(spare, second));
        router.run("ip link set eth2 nomaster");
        spare.awaitSuccess("flip status | grep 'web2 is down'");
        spare.awaitSuccess(HAS_ADDRESS);
        second.run("! " + HAS_ADDRESS);
    }

    private void plugIn(SystemdHost host, int port, String ip) {
        Command.run("ip link add eth0 netns %d type veth peer name eth%d netns %d"
                .formatted(host.pid(), port, router.pid())
                .split(" ", -1));
        host.run("ip link set eth0 up; ip address add %s/24 dev eth0".formatted(ip));
        router.run("ip link set eth%d up".formatted(port));
    }

    /** Cuts the owner off, and connects it again. Its carrier stays. */
    private void assertFailover() {
        awaitReady();
        router.awaitSuccess("arping -c 1 -I br0 10.0.0.50");
        boolean isOnFirst = !first.run(HAS_ADDRESS + " || true").isEmpty();
        SystemdHost owner = isOnFirst ? first : second;
        SystemdHost standby = isOnFirst ? second : first;
        String port = isOnFirst ? "eth1" : "eth2";
        owner.run(HAS_ADDRESS);

        router.run("ip link set " + port + " nomaster");
        standby.awaitSuccess(HAS_ADDRESS);
        owner.run("! " + HAS_ADDRESS);
        standby.awaitSuccess("flip status | grep 'has the casting vote'");

        router.run("ip link set " + port + " master br0");
        awaitReady();
    }

    /** Both servers are shut down in turn, and then at once. Each time only one of them starts again. */
    private void assertEitherServesAfterAShutdown() {
        first.run("systemctl stop flip");
        second.awaitSuccess(HAS_ADDRESS);
        second.run(
                "sed 's/10.0.0.50/10.0.0.51/' /etc/flip/flip.json >/etc/flip/next.json; chmod 600 /etc/flip/next.json");
        second.run("flip apply /etc/flip/next.json --yes --force; systemctl stop flip");

        first.run("systemctl start flip");
        first.awaitSuccess("ip address | grep -F 10.0.0.51/");

        second.run("systemctl start flip");
        second.awaitSuccess("flip status | grep 'tolerates 1 more failure'");
        pair.forEach(host -> host.run("systemctl stop --no-block flip"));
        pair.forEach(host -> host.awaitSuccess("systemctl show -p ActiveState flip | grep inactive"));

        second.run("systemctl start flip");
        second.awaitSuccess("ip address | grep -F 10.0.0.51/");
    }

    private void awaitReady() {
        awaitReady(pair);
    }

    private static void awaitReady(List<SystemdHost> servers) {
        servers.forEach(host -> host.awaitSuccess("flip status | grep 'healthy.*tolerates 1 more failure'"));
    }
}
