package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which processes and files bin/after-stop believes. A shell script stands for the script helper, and the command notes
 * whether it was spared. The shell is bash, as on RHEL, whose arithmetic evaluates any text.
 */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class AfterStopTest {
    private static final String NOTE = "/var/lib/flip/flip%2Fscripts.lock.last";
    private static final String AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups ";
    private static final String HELPER = "setsid sh /run/idle flip.agent.helper.scripts.ScriptHelperMain /tmp/lock";

    @RegisterExtension
    private final SystemdHost host = SystemdHost.withoutFlip();

    @BeforeEach
    void installTheUnit() {
        host.install(Repository.root().resolve("bin/after-stop"), "after-stop");
        host.write("/run/idle", "echo $$ >/tmp/pid; while [ ! -e /run/done ]; do sleep 0.05; done");
        host.write("/run/release", """
                if grep -qs '^State:.[RSD]' /proc/$(cat /tmp/pid)/status; then echo spared; else echo killed; fi >/run/fate
                touch /run/done
                """);
        host.write("/etc/systemd/system/flip.service", """
                [Service]
                Type=oneshot
                RemainAfterExit=yes
                StateDirectory=flip
                KillMode=process
                TimeoutStopSec=20
                ExecStart=/bin/sh /run/agent
                ExecStopPost=/bin/bash --posix /usr/local/bin/after-stop /bin/sh /run/release
                """);
        host.run("chmod 644 /run/idle; systemctl daemon-reload");
    }

    /** The helper of 3.0.0-rc1 writes the same line into the same file. */
    @Test
    void aHelperThatHasAnnouncedItsLastAttemptIsSpared() {
        start(HELPER);
        announce("60", NOTE);

        assertThat(stop()).isEqualTo("spared");
    }

    @Test
    void aHelperThatOnlyRetriesOutlivesTheUnitButItsDaemonsDoNot() {
        host.write("/run/release", "true");
        start("FLIP_RUN=mark-1 sleep 600 &\n" + HELPER);
        announce("0", NOTE);

        host.run("systemctl stop flip");

        host.run("grep -q '^State:.[RSD]' /proc/$(cat /tmp/pid)/status");
        assertThat(host.run("pgrep -fx 'sleep 600' || true")).isEmpty();
    }

    @Test
    void aFileThatACommandLineNamesIsNotRead() {
        start(HELPER);
        announce("60", "/tmp/lock.last");

        assertThat(stop()).isEqualTo("killed");
        assertThat(host.log()).contains("the script helper has not announced");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1+1", "08", "99999999999999999999"})
    void aDeadlineThatIsNoPlainNumberDoesNotCount(String seconds) {
        start(HELPER);
        announce(seconds, NOTE, "/tmp/lock.last");

        assertThat(stop()).isEqualTo("killed");
    }

    @Test
    void aJobOfAnotherUserIsNoHelperEvenIfAnOldNoteHasItsPid() {
        start(AS_NOBODY + HELPER);
        announce("60", NOTE, "/tmp/lock.last");

        assertThat(stop()).isEqualTo("killed");
    }

    @Test
    void theNameOfAProcessDoesNotMakeItAChildOfTheHelper() {
        start(HELPER + " &\nuntil [ -s /tmp/pid ]; do sleep 0.05; done; mv /tmp/pid /tmp/helper\n"
                + AS_NOBODY
                + "sh -c 'printf \"a) S %s\\n\" $(cat /tmp/helper) >/proc/$$/comm; . /run/idle'");
        host.awaitSuccess("test -s /tmp/helper && test -s /tmp/pid");
        host.run("echo \"$(cat /tmp/helper) 60 mark-.*\" | tee /tmp/lock.last " + NOTE);

        assertThat(stop()).isEqualTo("killed");
    }

    @Test
    void aCgroupThatOnlyContainsTheNameOfTheUnitIsLeftAlone() {
        startIn("/sys/fs/cgroup/other:/system.slice/flip.service");

        assertThat(stop()).isEqualTo("spared");
    }

    @Test
    void aCgroupBelowTheUnitIsEnded() {
        startIn("/sys/fs/cgroup/system.slice/flip.service/job");

        assertThat(stop()).isEqualTo("killed");
    }

    /** Starts the unit, which leaves this process behind. */
    private void start(String process) {
        host.write("/run/agent", process + " &");
        host.run("systemctl start flip");
        host.awaitSuccess("test -s /tmp/pid");
    }

    private void startIn(String cgroup) {
        start("sh /run/idle");
        host.run("mkdir -p %1$s; cat /tmp/pid >%1$s/cgroup.procs".formatted(cgroup));
    }

    private void announce(String seconds, String... files) {
        host.run("echo \"$(cat /tmp/pid) %s mark-.*\" | tee %s".formatted(seconds, String.join(" ", files)));
    }

    /** Stops the unit, and returns what had become of the process when the command ran. */
    private String stop() {
        return host.run("systemctl stop flip; cat /run/fate");
    }
}
