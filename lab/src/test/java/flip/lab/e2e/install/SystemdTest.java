package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The installed unit under a real systemd. What works with hardened.conf is not tried again without it. */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class SystemdTest {
    private static final String AGENT = "$(systemctl show --value -p MainPID flip)";
    private static final String FILE = """
            {"id": "web1", "version": %d, "key": "%s", "mature": 0, "data_dir": "%s",
             "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["driven", "scripted"]}},
             "cluster": {"config": {"interface": "eth0"}, "system": {
               "driven": {"driver": "ip_driver", "kernel_lease": true, "no_quorum_policy": "stop",
                          "data": ["10.0.1.1/24", {"id": "fd00::1", "config": {"mac": "02:00:00:00:00:50"}}]},
               "scripted": {"alive": "%s", "down": "ip_down", "no_quorum_policy": "freeze", "data": ["%s"]}}}}
            """;

    private static final String JOB_FILE = """
            {"id": "web1", "key": "%s", "mature": 0, "data_dir": "/var/lib/flip",
             "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["job"]}},
             "cluster": {"system": {"job": {"run": ["/bin/sh", "-c", "(setsid env -i sleep 601 &); sleep 600"]}}}}
            """;

    private static final String USER_FILE = """
{"id": "web1", "key": "%s", "mature": 0, "data_dir": "/var/lib/flip",
 "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["job", "scripted", "writer", "home", "su"]}},
 "cluster": {"system": {
  "job": {"user": "app", "timeout": "5 s", "retry_delay": 10, "run": "job",
          "health": [{"command": "note", "user": "nobody:daemon", "interval": "5 s", "rise": 1}]},
  "scripted": {"user": "app", "alive": "note", "down": "note", "check": "note", "check_interval": 200, "data": ["x"]},
  "writer": {"run": "/bin/touch /etc/written", "retries": 0},
  "home": {"run": "/bin/ls /home/app", "retries": 0},
  "su": {"user": "app", "alive": "ok", "down": "ok", "data": ["x"],
         "health": [{"command": "/bin/su -c true", "user": "app", "interval": "30 s", "fall": 1}]}}}}
""";

    private static final String OWN_SCRIPTS_FILE = """
            {"id": "web1", "key": "%s", "mature": 0, "data_dir": "/var/elsewhere",
             "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["db"]}},
             "cluster": {"system": {"db": {
               "driver": "ip_driver", "kernel_lease": true, "no_quorum_policy": "stop",
               "data": ["10.0.1.1/24"], "config": {"interface": "eth0"}, "alive": "promote", "down": "ok",
               "health": [{"command": ["/root/check", "db"], "timeout": "10 s", "interval": "10 s", "rise": 1},
                          {"command": "log", "timeout": "10 s", "interval": "10 s", "rise": 1},
                          {"command": "as_root", "user": "app", "timeout": "10 s", "interval": "10 s", "rise": 1}]}}}}
            """;

    @RegisterExtension
    private final SystemdHost host = new SystemdHost();

    private final String key = ClusterKeys.newKey();

    @BeforeEach
    void connect() {
        host.write("/etc/default/flip", "JAVA_HOME=" + System.getProperty("java.home"));
        host.run("""
                ip link add eth0 up type veth peer name switch
                ip link set switch up
                ip address add 10.0.0.1/24 dev eth0
                echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries
                """);
    }

    @Test
    void theHardenedUnitAcquiresReloadsSurvivesAKillAndStops() {
        host.run("rm -r /var/cache/flip; echo FLIP_ARCHIVE=now >>/etc/default/flip");
        host.write(
                "/etc/systemd/system/flip.service.d/noexec.conf",
                "[Service]\nTemporaryFileSystem=\nTemporaryFileSystem=/tmp:noexec /dev/shm:noexec");
        host.harden();
        configure(1, "/var/lib/flip", "ip_up", "10.0.2.1");
        host.run("systemctl start flip");
        awaitAddresses("10.0.1.1", "fd00::1", "10.0.2.1");
        assertThat(host.run("grep -F .jsa /proc/" + AGENT + "/maps || true"))
                .as(() -> host.run("cd /var/cache/flip; ls -l; tail -n 15 ./*.log ./*.key || true"))
                .contains("/var/cache/flip/flip-");
        assertThat(host.run("cat /proc/$(cat /var/lib/flip/ip_driver.lock)/maps"))
                .contains("/var/cache/flip/flip-helper-", "/usr/lib/flip/lib/jna-");
        assertThat(
                        host.run(
                                "grep -hs . /proc/$(cat /var/lib/flip/ip_driver.lock)/task/*/stat | sed 's/.*) //' | cut -d' ' -f17 | sort -u"))
                .isEqualTo("-15");
        assertThat(doctor()).contains("flip.service runs `flip release`", "flip.service is hardened");
        assertThatTheKernelSilencesTheAddressDuringAStall("10.0.1.1");

        configure(2, "/var/lib/flip", "ip_up", "10.0.2.2");
        host.run("systemctl reload flip");
        awaitAddresses("10.0.2.2");

        host.run("echo 'no JSON' >>/etc/flip/flip.json; systemctl restart flip");
        awaitAddresses("10.0.1.1", "fd00::1", "10.0.2.2");
        host.run("sed -i '$d' /etc/flip/flip.json");

        // The next agent waits for this file to go, so only `flip release` can remove the address.
        dropIn("ExecStartPre=/bin/sh -c 'while [ -e /run/wait ]; do sleep 0.1; done'");
        host.run("rm -rf /tmp/* /var/tmp/*; mount -o remount,ro /tmp"); // The unit needs neither.
        host.run("touch /run/wait; kill -KILL " + AGENT);
        host.awaitSuccess("systemctl show -p SubState flip | grep start-pre");
        assertThat(host.run("ip -o address")).doesNotContain("10.0.1.", "10.0.2.", "fd00::1");
        host.run("rm /run/wait");
        awaitAddresses("10.0.1.1", "fd00::1", "10.0.2.2");

        host.run("systemctl stop flip");
        assertThat(host.run("systemctl show --value -p Result flip")).isEqualTo("success");
        assertThat(host.run("ip -o address")).doesNotContain("10.0.1.", "10.0.2.", "fd00::1");
        assertThat(host.run("nft list tables")).doesNotContain("_leases");
        assertThat(host.run("cat /proc/sys/net/ipv4/conf/eth0/promote_secondaries"))
                .isEqualTo("1");
        assertThat(host.run("cat /run/flip.log")).doesNotContainPattern(SandboxTest.REFUSAL);
    }

    @Test
    void theDriverOfAKilledAgentReleasesAndNoScriptOutlivesTheUnit() {
        host.run("mkdir -p /etc/flip/scripts");
        script("stubborn", "trap '' TERM; touch /run/hanging; (setsid env -i sleep 602 &); sleep 602");
        configure(1, "/var/lib/flip", "stubborn", "10.0.2.1");
        // The command stands for `flip release`, so that only the driver can have removed the address.
        host.write("/run/release", "ip -o address >/run/addresses; pgrep -x sleep >/run/scripts; (setsid sleep 603 &)");
        dropIn("Restart=no\nExecStopPost=\nExecStopPost=/usr/lib/flip/bin/after-stop /bin/sh /run/release");
        host.run("systemctl start flip");
        awaitAddresses("10.0.1.1");
        host.awaitSuccess("test -e /run/hanging");

        host.run("kill -KILL " + AGENT);

        host.awaitSuccess("systemctl is-failed flip");
        assertThat(host.run("cat /run/addresses")).doesNotContain("10.0.1.1");
        assertThat(host.run("cat /run/scripts; pgrep -x 'sleep|java' || true")).isEmpty();
    }

    @Test
    @Tag("extras")
    void afterAKillTheUnitWaitsForOneDownOfTheHelperAndReleasesTheRestMeanwhile() {
        host.run("mkdir -p /etc/flip/scripts");
        script("up", "setsid sleep 604 & echo $! >/run/daemon-$1");
        script("down", """
                [ -e /run/daemon-$1 ] || exit 0
                while [ ! -e /run/go ]; do sleep 0.1; done
                [ ! -e /run/repaired ] || exit 0
                [ ! -e /run/downs-$1 ] || { touch /run/retried; exit 1; }
                kill $(cat /run/daemon-$1) && echo stopped >/run/downs-$1 || echo failed >/run/downs-$1
                exit 1
                """);
        String file = """
                {"id": "web1", "key": "%s", "mature": 0, "data_dir": "/var/lib/flip",
                 "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["own", "frozen"]}},
                 "cluster": {"system": {
                   "own": {"alive": "up", "down": "down", "timeout": "2 min", "data": ["x"]},
                   "frozen": {"alive": "ip_up", "down": "ip_down", "no_quorum_policy": "freeze",
                              "config": {"interface": "eth0"}, "data": ["10.0.2.1"]}}}}
                """.formatted(key);
        host.write("/etc/flip/flip.json", file.replace("\"timeout\"", "\"no_quorum_policy\": \"freeze\", \"timeout\""));
        dropIn("Restart=no");
        host.run("systemctl start flip");
        awaitAddresses("10.0.2.1");
        // The agent starts the daemon of x, because there is no helper yet, and the helper starts that of y.
        host.awaitSuccess("test -s /run/daemon-x");
        host.write("/etc/flip/flip.json", file);
        host.run("flip apply --yes");
        host.awaitSuccess("grep 'the script helper, process .* is ready' /run/flip.log");
        host.run("flip data add own y");
        host.awaitSuccess("test -s /run/daemon-y && flip status");

        host.run("kill -KILL " + AGENT);
        host.awaitSuccess("! ip -o address | grep 10.0.2.1");
        host.run("touch /run/go");

        host.awaitSuccess("systemctl is-failed flip");
        assertThat(host.run("cat /run/downs-x /run/downs-y")).isEqualTo("stopped\nstopped");
        assertThat(host.run("cat /run/flip.log")).contains("own x: not released: exit code 1");

        // The helper stays behind, and retries until the next agent takes that over.
        String helper = host.run("pgrep -of '[S]criptHelperMain'");
        host.run("rm -f /run/retried");
        host.awaitSuccess("test -e /run/retried");
        host.run("systemctl start flip");
        host.awaitSuccess("! grep -qs '^State:.[RSD]' /proc/" + helper + "/status");
        assertThat(host.run("cat /run/flip.log")).contains("still retries down, so flip ends that");

        host.run("touch /run/repaired; systemctl stop flip");
        assertThat(host.run("pgrep -x 'sleep|java|cat' || true")).isEmpty();
    }

    @Test
    void theScriptHelperIsSparedWithAnyDataDirAndSaysWhenItCannotAnnounceItself() {
        host.run("mkdir -m 700 /etc/flip/scripts /var/elsewhere");
        script("up", "touch /run/up");
        script("down", """
                [ -e /run/up ] || exit 0
                until [ -e /run/releasing ]; do sleep 0.05; done
                rm /run/up
                """);
        host.write("/etc/flip/flip.json", """
                {"id": "web1", "key": "%s", "mature": 0, "data_dir": "/var/elsewhere",
                 "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["own"]}},
                 "cluster": {"system": {"own": {"alive": "up", "down": "down", "timeout": "2 min", "data": ["x"]}}}}
                """.formatted(key));
        // The command stands for `flip release`, so that only the helper can run `down`.
        dropIn("Restart=no\nExecStopPost=\nExecStopPost=/usr/lib/flip/bin/after-stop /bin/touch /run/releasing");

        killTheAgentOfTheScriptHelper();

        host.run("test ! -e /run/up");

        host.run("""
                rm /run/releasing; : >/run/flip.log
                mkdir /var/elsewhere/flip%2Fscripts.lock.last.new
                perl -MIO::Socket::UNIX -e '$log = IO::Socket::UNIX->new(Type => SOCK_DGRAM, Local => "/dev/log");
                    $| = 1; print "$line\\n" while $log->recv($line, 4096), 1' >/run/syslog 2>&1 &
                """);
        host.awaitSuccess("test -S /dev/log");

        killTheAgentOfTheScriptHelper();

        host.awaitSuccess("grep 'cannot write.*/var/elsewhere/.*Is a directory' /run/syslog");
        assertThat(host.log()).contains("the script helper has not announced");
    }

    private void killTheAgentOfTheScriptHelper() {
        host.run("systemctl start flip");
        host.awaitSuccess("grep 'the script helper, process .* is ready' /run/flip.log");
        host.awaitSuccess("test -e /run/up && flip status | grep -w held");
        host.run("kill -KILL " + AGENT);
        host.awaitSuccess("systemctl is-failed flip");
    }

    @Test
    void theUnitIsReadyWithoutAQuorumFailsABadReloadAndRestartsAHungAgent() {
        String file = """
                {"id": "web1", "key": "%s", "admin": {"socket": "/run/flip/own/admin"},
                 "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["job"]},
                             "web2": {"ip": "10.0.0.2", "port": 220}},
                 "cluster": {"system": {"job": {"run": "/bin/sleep 600"}}}}
                """.formatted(key);
        host.write("/etc/flip/flip.json", file);
        dropIn("WatchdogSec=4");

        host.run("systemctl start flip; systemctl reload flip");
        host.awaitSuccess("systemctl show -p StatusText flip | grep 'web1: critical, holds 0 of 1'");

        host.write("/etc/flip/flip.json", file.replace("\"run\"", "\"runn\""));
        host.run("! systemctl reload flip; systemctl is-active flip");
        assertThat(host.run("grep '^flip: ' /run/flip.log")).contains("runn");
        host.write("/etc/flip/flip.json", file);

        // Only the node's thread stands still.
        String first = host.run("echo " + AGENT);
        host.run(
                "node=$(grep -lx flip-node /proc/%s/task/*/comm | cut -d/ -f5); strace -o /dev/null -e inject=all:delay_enter=60s -p $node >/dev/null 2>&1 & echo $! >/run/tracer"
                        .formatted(first));
        host.awaitSuccess("test $(systemctl show --value -p Result flip) = watchdog");
        host.run("kill -KILL $(cat /run/tracer) || true"); // It would hold the dead thread.
        host.awaitSuccess("systemctl is-active flip && test " + AGENT + " != " + first);
        assertThat(host.run("systemctl show --value -p NRestarts flip")).isEqualTo("1");
    }

    @Test
    @Tag("extras")
    void ordinaryScriptsRunAsFromAShellOfRoot() {
        host.run("""
                mkdir -m 755 /etc/flip/scripts /var/log
                useradd -m app; echo secret >/home/app/password; chmod 700 /home/app
                echo 'app ALL=(root) NOPASSWD: /usr/bin/id' >/etc/sudoers.d/app
                echo from-host >/tmp/note
                printf '#!/bin/sh\\ngrep secret /home/app/password\\n' >/root/check; chmod 700 /root/check
                """);
        script("ok", "true");
        script("log", "echo checked >>/var/log/check.log");
        script("as_root", "test \"$(sudo -n id -u)\" = 0");
        script("promote", """
                sudo -u app id -un >>/var/log/p.log
                cat /tmp/note >>/var/log/p.log
                mount -t tmpfs mounted-by-script /mnt
                """);
        host.write("/etc/flip/flip.json", OWN_SCRIPTS_FILE.formatted(key));

        host.run("systemctl start flip");

        host.awaitSuccess("grep mounted-by-script /proc/1/mounts && flip status | grep '^web1: healthy'");
        awaitAddresses("10.0.1.1");
        assertThat(host.run("cat /var/log/p.log").lines()).containsExactly("app", "from-host");
        assertThat(host.run("sort -u /var/log/check.log")).isEqualTo("checked");
        assertThat(limits(AGENT)).isEqualTo(limits("1"));
        assertThat(doctor()).doesNotContain("sandbox");
    }

    @Test
    @Tag("extras")
    void theHardenedUnitWritesOnlyToTheFoldersThatItIsGiven() {
        host.run("mkdir -m 700 /var/elsewhere /etc/flip/scripts");
        script("job", """
                {
                    touch /etc/written && echo write
                    touch /var/elsewhere/given && echo given
                    chown 65534 /var/elsewhere/given && echo chown
                    echo 1 >/proc/sys/net/ipv4/ip_forward && echo sysctl
                    mount -t tmpfs mounted-by-script /mnt && echo mount
                } >/run/flip/trying || true
                mv /run/flip/trying /run/flip/worked
                """);
        configure(1, "/var/elsewhere", "job", "10.0.2.1");
        host.harden();
        assertThat(doctor()).contains("ReadWritePaths=/var/elsewhere");

        dropIn("ReadWritePaths=/var/elsewhere");
        host.run("systemctl start flip");

        host.awaitSuccess("test -e /run/flip/worked");
        assertThat(host.run("cat /run/flip/worked")).isEqualTo("given");
    }

    @Test
    @Tag("extras")
    void aStartIsNotRetriedWithoutAFileButIsWhileTheFileOrTheAddressMayStillCome() {
        String restarts = "$(systemctl show --value -p NRestarts flip)";

        host.run("! systemctl start flip");

        host.awaitSuccess("systemctl is-failed flip");
        assertThat(host.run("echo " + restarts)).isEqualTo("0");
        assertThat(host.run("cat /run/flip.log")).contains("write the file with `flip init`");

        host.run("systemctl reset-failed flip; echo '{' >/etc/flip/flip.json; ! systemctl start flip");
        host.awaitSuccess("systemctl is-failed flip");
        assertThat(host.run("echo " + restarts)).isEqualTo("0");

        host.run("ip address flush dev eth0; rm -r /etc/flip; ln -s /mnt/late /etc/flip; ! systemctl start flip");
        host.awaitSuccess("test " + restarts + " -gt 0");
        host.run("mkdir /mnt/early");
        host.write("/mnt/early/flip.json", JOB_FILE.formatted(key).replace("\"id\": \"web1\", ", ""));
        host.run("mv /mnt/early /mnt/late");
        host.awaitSuccess("grep 'the name of this host is' /run/flip.log");
        host.run("ip address add 10.0.0.1/24 dev eth0");

        host.awaitSuccess("systemctl is-active flip");
    }

    @Test
    @Tag("extras")
    void aFullDiskIsNotMistakenForAReadOnlyOne() {
        host.run("rm -r /var/cache/flip; echo FLIP_ARCHIVE=no >>/etc/default/flip"); // /var is about to shrink.
        configure(1, "/var/lib/flip", "ip_up", "10.0.2.1");
        host.harden();
        host.run("mount -o remount,size=1m /var; cat /dev/zero >/var/filling || true");

        host.run("! systemctl start flip");

        host.awaitSuccess("grep ERROR /run/flip.log");
        assertThat(host.run("cat /run/flip.log")).contains("full").doesNotContain("read-only");
    }

    /** The second start would have to wait for two minutes if the lock stayed. */
    private void assertThatTheGuidesUnitFreesTheLockOfAKilledLeader() throws IOException {
        String unit = Files.readString(Repository.root().resolve("examples/elections/mailer.service"))
                .replace("After=flip.service", "DefaultDependencies=no")
                .replace("User=mailer", "User=nobody\nEnvironmentFile=/etc/default/flip")
                .replace("-- /usr/local/bin/mailer", "--ttl 120 -- sleep 603");
        host.run("sed -i 's/\"version\": 1,/\"version\": 2, \"max_ttl\": \"120s\",/' /etc/flip/flip.json");
        host.run("systemctl reload flip");
        host.write("/etc/systemd/system/mailer.service", unit);
        host.run("systemctl daemon-reload; systemctl start mailer");
        host.awaitSuccess("pgrep -fx 'sleep 603'");
        String first = host.run("pgrep -fx 'sleep 603'");

        host.run("systemctl kill --kill-whom=main -s KILL mailer");

        host.awaitSuccess("pgrep -fx 'sleep 603' | grep -vx " + first);
        host.run("systemctl stop mailer; ! pgrep -fx 'sleep 603'");
        assertThat(host.run("systemctl show --value -p Result mailer")).isEqualTo("success");
    }

    @Test
    @Tag("extras")
    void aMemberOfTheGroupIsElectedButCannotDrain() throws IOException {
        String elect = "flip elect /db -- printenv FLIP_TOKEN";
        String stranger = "setpriv --reuid=65534 --regid=65534 --clear-groups ";
        String member = "setpriv --reuid=65534 --regid=65534 --groups=flip-elect ";
        host.harden();
        configure(1, "/var/lib/flip", "ip_up", "10.0.2.1");

        host.run("systemctl start flip");
        host.awaitSuccess("test -S /run/flip/flip.sock");

        assertThat(host.run(member + elect)).containsPattern("(?m)^\\d+000001$");
        assertThat(host.run("! " + member + "flip drain web1")).contains("user nobody may not use it");
        assertThat(host.run("! " + member + "rm /run/flip-elect/socket")).contains("Permission denied");
        assertThatACgroupStopsACommandThatBecameRoot(member);
        assertThatTheGuidesUnitFreesTheLockOfAKilledLeader();
        host.run("! " + stranger + "test -w /run/flip-elect/socket");

        host.run("systemctl stop flip");
        assertThat(host.run(member + "ls -A /run/flip-elect")).isEmpty();
    }

    @Test
    @Tag("extras")
    void aJobHasACgroupThatGoesWithItsDriverAndComesBackAfterARestart() {
        String cgroups = "/sys/fs/cgroup/system.slice/flip.service/flip-job-*";
        host.write("/etc/flip/flip.json", JOB_FILE.formatted(key));
        host.harden();
        host.run("systemctl start flip");
        host.awaitSuccess("grep -x \"$(pgrep -fx 'sleep 601')\" " + cgroups + "/cgroup.procs");
        assertThat(doctor()).contains("each job gets a cgroup");
        String first = host.run("echo " + cgroups);

        host.run("kill -KILL $(pgrep -P " + AGENT + " -f 'HelperMain jobs')");
        host.awaitSuccess("test ! -e " + first);
        host.run("systemctl restart flip");

        host.awaitSuccess("grep -x \"$(pgrep -fx 'sleep 601')\" " + cgroups + "/cgroup.procs");
        assertThat(host.run("pgrep -cfx 'sleep 601'")).isEqualTo("1");
        assertThat(host.run("cat /run/flip.log")).doesNotContainPattern(SandboxTest.REFUSAL);
    }

    @Test
    @Tag("extras")
    void programsRunAsTheirUserAndSuchAJobIsDeadBeforeItsSuccessorStarts() {
        host.run("""
useradd -m -G daemon app
ln -s /proc/self/fd/2 /dev/stderr || test -L /dev/stderr
mkdir -m 777 /var/notes; mkdir -m 755 /etc/flip/scripts
""");
        script("ok", "true");
        script("note", """
test ! -r /etc/flip/flip.json; test ! -w /run/flip/flip.sock
grep -q 'CapPrm:.0*$' /proc/self/status
test -z "${NOTIFY_SOCKET:-}${WATCHDOG_USEC:-}"
echo checked >/dev/stderr
echo "$(id -un) $(id -Gn) $HOME $PWD" >>"/var/notes/$FLIP_SYSTEM-$FLIP_EVENT"
if [ "$FLIP_EVENT" = check ]; then setsid sleep 603 & echo $! >>/var/notes/strays; fi
""");
        // Each process of a job holds the lock, so a successor that starts too early cannot get it.
        script("job", """
exec 9>/var/notes/lock
flock -n 9 || echo overlap >>/var/notes/starts
(setsid env -i sleep 601 &)
/etc/flip/scripts/note
echo $$ >/var/notes/pid
echo start >>/var/notes/starts
exec sleep 600
""");
        host.write("/etc/flip/flip.json", USER_FILE.formatted(key));
        host.harden();
        dropIn("ReadWritePaths=/var/notes");

        host.run("systemctl start flip");
        awaitJobStarts(1);
        host.awaitSuccess("test -s /var/notes/strays && ! xargs -I@ test -d /proc/@ </var/notes/strays");
        host.awaitSuccess(
                "flip status | tr -s '[:space:]' ' ' | grep 'forbids writing' | grep 'hides home' | grep 'forbids sudo'");
        assertThat(doctor()).containsPattern("fail +agent .*flip's sandbox forbids sudo");

        host.run("kill -KILL $(cat /var/notes/pid)");
        awaitJobStarts(2);
        host.run("kill -KILL $(pgrep -P " + AGENT + " -f 'HelperMain jobs')");
        awaitJobStarts(3);
        dropIn("ReadWritePaths=/var/notes\nRestart=no");
        host.run("rm -f /var/notes/scripted-down; kill -KILL " + AGENT);
        host.awaitSuccess("systemctl is-failed flip && ! pgrep -U app");

        assertThat(host.run("sort -u /var/notes/starts")).isEqualTo("start");
        assertThat(host.run("sort -u /var/notes/job-health")).startsWith("nobody daemon ");
        assertThat(host.run("cd /var/notes; sort -u job-alive scripted-alive scripted-check scripted-down"))
                .isEqualTo("app app daemon /home/app /");
    }

    private void script(String name, String text) {
        host.write("/etc/flip/scripts/" + name, "#!/bin/sh -e\n" + text);
        host.run("chmod 755 /etc/flip/scripts/" + name);
    }

    private void awaitJobStarts(int count) {
        host.awaitSuccess("test $(grep -c start /var/notes/starts) -ge " + count);
    }

    private void assertThatACgroupStopsACommandThatBecameRoot(String member) {
        host.run("""
    install -m 4755 "$(command -v setpriv)" /run/sudo
    cd /sys/fs/cgroup; mkdir member; chown 65534 member member/cgroup.procs
    echo $$ >member/cgroup.procs
    %s flip elect /root -- /run/sudo --reuid=0 sleep 602 >>/run/elect.log 2>&1 &
    echo $! >/run/elect.pid
    """.formatted(member));
        host.awaitSuccess("cat /run/elect.log; pgrep -U root -fx 'sleep 602'");

        host.run("kill -KILL $(cat /run/elect.pid)");

        host.awaitSuccess("! pgrep -fx 'sleep 602' && ! ls -d /sys/fs/cgroup/member/flip-job-*");
    }

    /** The host stands in for a client: the kernel refuses to send to a local address whose lease has ended. */
    private void assertThatTheKernelSilencesTheAddressDuringAStall(String address) {
        String send = "bash -c 'echo >/dev/udp/%s/9'".formatted(address);
        String processes = AGENT + " $(cat /var/lib/flip/ip_driver.lock)";
        host.run(send);
        assertThat(host.log()).doesNotContainPattern(SandboxTest.REFUSAL);

        host.run("kill -STOP " + processes);
        host.awaitSuccess("LC_ALL=C " + send + " 2>&1 | grep 'not permitted'");

        // The kernel's lease ends a little before the agent's, and the stall has to outlast both.
        host.run("sleep 1; kill -CONT " + processes);
        // The kernel may also have refused an announcement, in the words in which the sandbox would.
        host.awaitSuccess("test $(grep -c 'alive of driven/fd00::1 took' /run/flip.log) -gt 1");
        host.run(": >/run/flip.log");
        host.awaitSuccess(send);
    }

    private void configure(int version, String dataDir, String alive, String address) {
        host.write("/etc/flip/flip.json", FILE.formatted(version, key, dataDir, alive, address));
    }

    private void dropIn(String line) {
        host.write("/etc/systemd/system/flip.service.d/override.conf", "[Service]\n" + line);
        host.run("systemctl daemon-reload");
    }

    private void awaitAddresses(String... addresses) {
        for (String address : addresses) {
            host.awaitSuccess("ip -o address | grep -F ' " + address + "/'");
        }
    }

    private String limits(String process) {
        return host.run("grep -E '^(CapBnd|NoNewPrivs|Seccomp)' /proc/" + process + "/status");
    }

    private String doctor() {
        return host.run("flip doctor || true").replaceAll("\n +", " ");
    }
}
