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

    /** The unit protects the agent from the OOM killer. A job that grows must not share that. */
    @Test
    void aJobDoesNotInheritTheRankOfTheAgentForTheOomKiller() {
        String line =
                """
                cd "$1" && mkfifo orders && echo 500 >/proc/self/oom_score_adj || exit
                perl "$0" mark cat /proc/self/oom_score_adj <>orders 2>&1 >/dev/null
                """;

        String said =
                scene.host()
                        .namespace()
                        .run(
                                "sh",
                                "-c",
                                line,
                                TwoHosts.script("lib") + "/keeper.pl",
                                scene.folder().toString());

        assertThat(said.strip()).isEqualTo("0");
    }
}
