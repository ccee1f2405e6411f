package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The parent of a job, in a namespace whose process ids the test chooses. */
@NeedsNamespaces
class KeeperTest {
    private static final String REUSE =
            """
            cd "$1" && mkfifo orders report || exit
            leads='until [ "$(cut -d" " -f5 /proc/$!/stat)" = $! ]; do :; done'
            perl "$0" mark sh -c "echo \\$\\$ >job; setsid sleep 60 & $leads" <orders >report &
            keeper=$!
            exec 3>orders
            read -r status <report
            read -r job <job
            echo $((job - 1)) >/proc/sys/kernel/ns_last_pid
            setsid sleep 60 3>&- &
            eval "$leads"
            [ $! = "$job" ] && echo same id
            exec 3>&-
            wait $keeper
            kill -TERM $!
            wait $!
            echo ended by $(kill -l $?)
            """;

    @AutoClose private final DriverScene scene = new DriverScene();

    @Test
    void aProcessThatGotTheIdOfAnEndedJobIsNotKilledWithItsOrphans() {
        String said =
                scene.host()
                        .namespace()
                        .run(
                                "unshare",
                                "--pid",
                                "--fork",
                                "--kill-child",
                                "--mount-proc",
                                "sh",
                                "-c",
                                REUSE,
                                TwoHosts.script("lib") + "/keeper.pl",
                                scene.folder().toString());

        assertThat(said).contains("same id", "ended by TERM");
    }
}
