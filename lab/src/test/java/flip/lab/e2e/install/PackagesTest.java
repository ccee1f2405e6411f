package flip.lab.e2e.install;

import static flip.lab.e2e.fixture.Packages.NEXT_VERSION;
import static flip.lab.e2e.fixture.Packages.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.Guide;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.Release;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The guides for installing and upgrading, followed with each package under a real systemd. Only {@code scp} is a
 * stand-in, and Debian's {@code rpm} takes the place of {@code dnf}. The witness is the gateway, because
 * {@code WitnessGuideTest} has the stores.
 */
@NeedsNamespaces
class PackagesTest {
    private static final String FOLDER = "/run/example";
    private static final String SCP = "#!/bin/sh\nmkdir -p \"/run/scp/$3\" && cp \"$1\" \"$2\" \"/run/scp/$3\"";
    private static final String AGENT = "systemctl show --value -p MainPID flip";
    private static final String HAS_ADDRESS = "ip -o address | grep 10.0.0.50";

    /** Lists what has flip in its name, but for the files of this test. */
    private static final String TRACES = """
            find /etc /run /tmp /var /usr/bin /usr/lib /usr/local /usr/share -maxdepth 5 -iname '*flip*' \\
                ! -path '/run/example/*' ! -path '/run/scp/*' ! -name flip.log ! -name flip.service.d | sort
            grep flip /etc/group /etc/gshadow || true
            ip -o address | grep 10.0.0.50 || true
            """;

    /** Notes the installed version whenever the agent has ended. */
    private static final String RECORD_STOPS = "[Service]\nExecStopPost=+/bin/sh -c 'flip --version >>/run/stops'";

    private static final String START_WORKER = """
            #!/bin/sh -e
            [ -e /run/worker.on ] || echo "$(date +%s%N) $FLIP_SERVER starts" >>/run/worker.log
            touch /run/worker.on
            """;

    /** Takes a while, so that a takeover which does not wait for it shows in the log. */
    private static final String STOP_WORKER = """
            #!/bin/sh -e
            [ -e /run/worker.on ] || exit 0
            sleep 1
            echo "$(date +%s%N) $FLIP_SERVER stops" >>/run/worker.log
            rm /run/worker.on
            """;

    @RegisterExtension
    private final SystemdHost web1 = SystemdHost.withoutFlip();

    @RegisterExtension
    private final SystemdHost web2 = SystemdHost.withoutFlip();

    @RegisterExtension
    private final SystemdHost router = SystemdHost.withoutFlip();

    private final List<SystemdHost> servers = List.of(web1, web2);
    private final Map<String, SystemdHost> byName = Map.of("web1", web1, "web2", web2);
    private String tracesBefore = "";

    @BeforeEach
    void connect() {
        byName.forEach((name, host) -> host.run("hostname " + name));
        router.run("ip link add br0 up type bridge; ip address add 10.0.0.254/24 dev br0");
        // Otherwise the gateway also answers on a port that has left the bridge, and both servers reach it.
        router.run("sysctl net.ipv4.conf.all.arp_ignore=1");
        for (int port = 1; port <= servers.size(); port++) {
            SystemdHost host = servers.get(port - 1);
            String cable = "ip link add eth0 netns %d type veth peer name port%d netns %d";
            Command.run(cable.formatted(host.pid(), port, router.pid()).split(" ", -1));
            router.run("ip link set port%d up master br0".formatted(port));
            host.run("ip link set eth0 up; ip address add 10.0.0.%d/24 dev eth0".formatted(port));
            host.write("/etc/systemd/system/flip.service.d/stops.conf", RECORD_STOPS);
        }
        web1.write("/usr/local/bin/scp", SCP);
        web1.run("chmod +x /usr/local/bin/scp");
        tracesBefore = web1.run(TRACES);
    }

    @Test
    @Tag("long")
    void theDebIsInstalledUpgradedTakenBackAndPurged() throws IOException {
        install(".deb", Packages::deb);
        upgrade(".deb");

        upgradeGuide(VERSION).follow("Go back");
        assertAllRun(VERSION);

        web1.run("systemctl kill --signal=KILL flip"); // A crash leaves more than a stop.
        remove(".deb");
        assertThat(web1.run("nft list tables")).isEmpty();
    }

    @Test
    void aPairOfThePreviousReleaseIsUpgradedAndTakenBackWithItsHistory() throws IOException {
        upgradeAndGoBack(Release.PREVIOUS);
    }

    @Test
    @Tag("long")
    void soIsAPairOfTheOldestReleaseThatCanBeUpgraded() throws IOException {
        upgradeAndGoBack(Release.OLDEST_UPGRADABLE);
    }

    /** This build gets a higher version, because it keeps that of the previous release until it is released itself. */
    private void upgradeAndGoBack(Release release) throws IOException {
        Path previous = release.deb();
        for (SystemdHost host : servers) {
            host.run("mkdir " + FOLDER);
            Command.run("cp", previous.toString(), Packages.deb(NEXT_VERSION).toString(), rootOf(host) + FOLDER);
        }
        guide("start/install.md")
                .replace(Packages.packageVersion(VERSION), Packages.packageVersion(release.version()))
                .follow("Install the .deb");
        // The many starts of Java would make agents with the default timings lose their leases on a busy machine.
        startCluster(guide("guides/witness.md").replace("flip init ", "flip init --profile vm "));
        addWorker();
        web1.run("flip data add ip 10.0.0.51");
        assertThatEachServerCanTakeEverything();
        String configuration = web1.run("flip config");
        Guide upgrade = upgradeGuide(release.version());
        List<String> eventsBefore = events(web1);

        upgrade.replace("# on web2, web1", "# on web2").follow("Upgrade the .deb");

        assertRuns(web1, release.version());
        assertRuns(web2, NEXT_VERSION);
        assertThatEachServerCanTakeEverything();

        upgrade.replace("# on web2, web1", "# on web1").follow("Upgrade the .deb");

        assertAllRun(NEXT_VERSION);
        assertThat(web1.run("flip config")).isEqualTo(configuration);
        assertThat(events(web1)).startsWith(eventsBefore.toArray(String[]::new));
        assertThatEachServerCanTakeEverything();
        List<String> eventsAfter = events(web1);

        upgrade.replace("# on web1, web2", "# on web1").follow("Go back");

        assertRuns(web1, release.version());
        assertRuns(web2, NEXT_VERSION);
        assertThatEachServerCanTakeEverything();

        upgrade.replace("# on web1, web2", "# on web2").follow("Go back");

        assertAllRun(release.version());
        assertThat(web1.run("flip config")).isEqualTo(configuration);
        assertThat(events(web1)).startsWith(eventsAfter.toArray(String[]::new));
        assertThatEachServerCanTakeEverything();
        assertThatTheWorkerNeverRanTwice();
    }

    /** Adds a system of scripts that leaves every setting at its default, which may differ between the releases. */
    private void addWorker() {
        for (SystemdHost host : servers) {
            host.run("mkdir -p /etc/flip/scripts");
            host.write("/etc/flip/scripts/start_worker", START_WORKER);
            host.write("/etc/flip/scripts/stop_worker", STOP_WORKER);
            host.run("""
                    chmod 755 /etc/flip/scripts/*
                    sed -i -e 's/"systems": \\["ip"/&, "worker"/' \\
                        -e 's/"system": {/& "worker": {"data": ["mail"], "alive": "start_worker", "down": "stop_worker"},/' \\
                        /etc/flip/flip.json
                    """);
        }
        web1.run("flip apply --yes");
    }

    /** Drains each server in turn, and looks on the hosts themselves where the addresses and the worker are. */
    private void assertThatEachServerCanTakeEverything() {
        for (SystemdHost drained : servers) {
            SystemdHost other = drained.equals(web1) ? web2 : web1;

            drained.run("flip wait --healthy; flip drain $(hostname)");

            assertThat(other.run("ip -o address; ls /run")).contains("10.0.0.50", "10.0.0.51", "worker.on");
            assertThat(drained.run("ip -o address; ls /run")).doesNotContain("10.0.0.50", "10.0.0.51", "worker.on");
            drained.run("flip undrain $(hostname); flip wait --healthy");
        }
    }

    /** The hosts share one clock, so their logs can be merged. */
    private void assertThatTheWorkerNeverRanTwice() {
        List<String> log = servers.stream()
                .flatMap(host -> host.run("cat /run/worker.log").lines())
                .sorted()
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
        assertThat(String.join(" ", log)).matches("((web[12]) starts \\2 stops )+web[12] starts");
    }

    /** Returns the time and the code of each event in the journal. */
    private static List<String> events(SystemdHost host) {
        return host.run("flip events --json --since 1h")
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .map(event -> event.get("time") + " " + event.get("code"))
                .toList();
    }

    @Test
    @Tag("long")
    void theRpmIsInstalledUpgradedAndRemoved() throws IOException {
        install(".rpm", Packages::rpm);
        upgrade(".rpm");

        remove(".rpm");
        assertThat(web1.run("nft list tables")).isEmpty();
    }

    @Test
    @Tag("long")
    void theArchiveRunsAClusterWithoutAnInstalledJava() throws IOException {
        for (SystemdHost host : servers) {
            host.run("mount -t tmpfs none /usr/lib/jvm; ! java -version");
        }
        install("archive", Packages::archive);
        assertThat(web1.run("readlink /proc/$(cat /var/lib/flip/ip_driver.lock)/exe"))
                .isEqualTo("/usr/local/lib/flip/runtime/bin/java");
        web1.awaitSuccess("test -s /var/cache/flip/flip-helper-*.jsa");

        upgrade("archive");
        assertTheApiSpeaksTls();

        remove("archive");
    }

    @Test
    @Tag("long")
    void theDebStartsOnlyAnAgentThatRanAlsoAfterAFailedUpgrade() throws IOException {
        install(".deb", Packages::deb);
        String next = FOLDER + "/" + Packages.deb(NEXT_VERSION).getFileName();
        String agent = web1.run(AGENT);

        // The scripts of this package are whole, but its files end in the middle.
        web1.run("systemctl disable flip; head -c 5M " + next + " >/run/cut.deb");
        assertThat(web1.run("! dpkg -i /run/cut.deb")).contains("Stopping flip");
        web1.run("flip wait --healthy");
        assertThat(web1.run(AGENT)).isNotEqualTo(agent);
        assertAllRun(VERSION);

        web1.run("systemctl stop flip; dpkg -i " + next);
        assertThat(web1.run(AGENT)).isEqualTo("0");

        String untouched = web2.run(AGENT);
        web2.write("/usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101");
        assertThat(web2.run("chmod +x /usr/sbin/policy-rc.d; dpkg -i " + next)).contains("flip still runs");
        assertThat(web2.run(AGENT)).isEqualTo(untouched);
    }

    @Test
    @Tag("long")
    void anUpgradeWithoutAJavaForItLeavesTheAgentRunning() throws IOException {
        install(".deb", Packages::deb);
        String upgrade = "dpkg -i " + FOLDER + "/" + Packages.deb(NEXT_VERSION).getFileName();
        List<String> agents = servers.stream().map(host -> host.run(AGENT)).toList();
        web1.run("mkdir -p /run/old/bin; ln -s /bin/true /run/old/bin/java");
        web1.write("/etc/default/flip", "JAVA_HOME=\"/run/old\"");
        web2.run("mount -t tmpfs none /usr/lib/jvm");

        assertThat(web1.run("! " + upgrade)).contains("/run/old/bin/java is Java", "flip was not upgraded");
        assertThat(web2.run("! " + upgrade)).contains("needs Java 25", "flip was not upgraded");

        web2.run("umount -l /usr/lib/jvm");
        assertThat(servers).map(host -> host.run(AGENT)).isEqualTo(agents);
        assertAllRun(VERSION);
    }

    @Test
    @Tag("long")
    void removingTheDebStopsTheAgentAndKeepsItsFilesAndGuardedAddresses() throws IOException {
        install(".deb", Packages::deb);
        web2.run("nft 'table inet flip_00_leases { set guarded4 { type ipv4_addr; elements = { 10.0.0.51 }; }; }'");
        // Stands in for the process that makes the class archive, and ends only some time after the jar has gone.
        web1.run("""
                mkdir -p /var/cache/flip
                systemd-run flock /var/cache/flip/slow.lock sh -c \\
                    'while test -e /usr/lib/flip; do sleep 0.1; done; sleep 3; touch /run/archived'""");

        web1.run("apt-get remove -y flip; test -e /run/archived");

        web2.run("flip wait --owner 10.0.0.50 web2");
        assertThat(web1.run("ip -o address; nft list tables; ps -e")).doesNotContain("10.0.0.50", "flip_", "java");
        web1.run("test -s /etc/flip/flip.json; ls /var/lib/flip/*; test ! -e /usr/lib/flip");

        web2.run("apt-get remove -y flip");

        assertThat(web2.run("nft list tables")).isEqualTo("table inet flip_00_leases");
    }

    @Test
    @Tag("long")
    void aPurgeDeletesOnlyWhatFlipWrote() {
        Command.run("cp", Packages.deb().toString(), rootOf(web1) + "/run/example.deb");
        String own = "/etc/default/flip /etc/flip/alert_mail.conf /etc/flip/scripts/promote"
                + " /etc/systemd/system/flip.service.d/stops.conf";
        web1.run("""
                dpkg -i /run/example.deb
                flip init web1=10.0.0.1 web2=10.0.0.2 --witness ssh --address 10.0.0.50 --interface eth0
                mkdir -p /etc/flip/scripts /var/lib/flip
                cd /etc/flip; cp flip.json flip.json.old
                touch witness_key witness_key.pub witness_known_hosts witness_ssh.conf /var/lib/flip/promise
                touch\s""" + own);

        String output = web1.run("dpkg --purge flip");

        assertThat(web1.run("ls -d " + own + " /etc/flip/* /var/lib/flip* 2>/dev/null | sort -u | xargs"))
                .isEqualTo(own.replace(" /etc/flip/scripts/", " /etc/flip/scripts /etc/flip/scripts/"));
        assertThat(output).contains("Your own files in /etc/flip stay");
    }

    @Test
    @Tag("long")
    void aClusterThatIsHardenedAsDoctorSuggestsFailsOver() throws IOException {
        install(".deb", Packages::deb);
        assertThat(web1.run("flip doctor")).contains("/usr/share/flip/hardened.conf");

        guide("guides/systemd.md").follow("Harden the service");

        for (SystemdHost host : servers) {
            host.run("grep -x 'NoNewPrivs:.1' /proc/$(" + AGENT + ")/status");
        }
        assertThat(web1.run("flip doctor")).contains("is hardened").doesNotContain("hardened.conf");
        web1.awaitSuccess(HAS_ADDRESS);

        router.run("ip link set port1 nomaster");

        web2.awaitSuccess(HAS_ADDRESS);
        web1.run("! " + HAS_ADDRESS);
    }

    /** Follows the guide up to a healthy cluster. */
    private void install(String format, Function<String, Path> packageOf) throws IOException {
        Path first = packageOf.apply(VERSION);
        Path next = packageOf.apply(NEXT_VERSION);
        for (SystemdHost host : servers) {
            host.run("mkdir " + FOLDER);
            Command.run(
                    "cp",
                    first.toString(),
                    next.toString(),
                    first.resolveSibling("SHA256SUMS").toString(),
                    rootOf(host) + FOLDER);
        }
        Guide guide = guide("start/install.md");
        guide.follow("Get a package");
        guide.follow("Install the " + format);
        assertThat(web1.run("systemctl show --value -p ActiveState -p UnitFileState flip")
                        .lines())
                .containsExactlyInAnyOrder("inactive", "disabled");

        startCluster(guide("guides/witness.md"));
        assertAllRun(VERSION);
    }

    /** Follows the two blocks one by one, because the files of the stand-in for scp must reach web2 in between. */
    private void startCluster(Guide guide) {
        guide.replace("# on web1, web2\n", "").follow("Start the pair");
        Command.run("cp", "-r", rootOf(web1) + "/run/scp/root@10.0.0.2:/etc", rootOf(web2) + "/");
        guide.replace("# on web1\n", "").follow("Start the pair");
        web1.run("flip wait --healthy");
        web1.awaitSuccess(HAS_ADDRESS);
    }

    private void upgrade(String format) throws IOException {
        String file = web1.run("cat /etc/flip/flip.json");

        upgradeGuide(VERSION).follow("Upgrade the " + format);

        assertAllRun(NEXT_VERSION);
        web1.run("! grep -F .jsa /proc/$(" + AGENT
                + ")/maps | grep -F /var/cache/flip"); // It has not waited for its class archive.
        assertThat(web1.run("cat /etc/flip/flip.json")).isEqualTo(file);
        for (SystemdHost host : servers) {
            assertThat(host.run("cat /run/stops"))
                    .as("the agent has ended once, while the old files were there")
                    .hasLineCount(1)
                    .startsWith("flip " + VERSION);
        }
    }

    private void remove(String format) throws IOException {
        guide("start/install.md").follow("Remove the " + format);

        assertThat(web1.run(TRACES)).isEqualTo(tracesBefore);
        assertThat(web1.run("ps -e")).doesNotContain("java");
    }

    /** Java finds its algorithms as services, so a runtime without one still starts. */
    private void assertTheApiSpeaksTls() {
        web1.run("""
                cd /etc/flip
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem \\
                    -subj /CN=web1 -addext subjectAltName=IP:127.0.0.1
                sed -i 's|"port": 2280|&, "tls": {"cert_file": "/etc/flip/tls.pem", "key_file": "/etc/flip/tls.key"}|' flip.json
                systemctl restart flip
                flip wait --healthy --url https://127.0.0.1:2280 --ca-file tls.pem
                """);
    }

    private void assertAllRun(String version) {
        servers.forEach(host -> assertRuns(host, version));
    }

    private static void assertRuns(SystemdHost host, String version) {
        assertThat(host.run("curl -fsS http://127.0.0.1:2280/metrics"))
                .contains("flip_build_info{version=\"" + version + "\"}", "jvm_memory");
    }

    /** The guide upgrades the oldest release to this one. The test upgrades that version to a later build instead. */
    private Guide upgradeGuide(String from) throws IOException {
        return guide("guides/upgrade.md")
                .replace(VERSION + "-linux", NEXT_VERSION + "-linux")
                .replace(Packages.packageVersion(VERSION), Packages.packageVersion(NEXT_VERSION))
                .replace(Release.OLDEST_UPGRADABLE.version(), Packages.packageVersion(from));
    }

    private Guide guide(String page) throws IOException {
        return new Guide(Files.readString(Repository.root().resolve("docs/" + page)), byName)
                .replace("--witness ssh", "--witness gateway=10.0.0.254")
                .replace("x86_64", Command.run("uname", "-m").strip())
                .replace("dnf install -y", "rpm -U --nodeps")
                .replace("dnf remove -y", "rpm -e");
    }

    private static String rootOf(SystemdHost host) {
        return "/proc/" + host.pid() + "/root";
    }
}
