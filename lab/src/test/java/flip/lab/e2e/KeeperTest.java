package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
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

    @AutoClose private final DriverFixture fixture = new DriverFixture();

    @Test
    void aProcessThatGotTheIdOfAnEndedJobIsNotKilledWithItsOrphans() {
        String said = run(REUSE, "unshare", "--pid", "--fork", "--kill-child", "--mount-proc");

        assertThat(said).contains("same id", "ended by TERM");
    }

    /** Nobody searches for the children then. They hold the pipe to {@code cat} open. */
    @Test
    void theKernelKillsAJobAndItsChildrenWhenTheKeeperIsKilled() {
        String line =
                """
                cd "$1" && mkfifo orders output || exit
                perl "$0" mark sh -c 'sleep 20 && echo survived & echo started; wait' \
                    <>orders 2>output >/dev/null &
                exec <output
                read -r started && echo "$started"
                kill -KILL $!
                cat
                """;

        assertThat(run(line)).contains("started").doesNotContain("survived");
    }

    /** The unit protects the agent from the OOM killer. A job that grows must not share that. */
    @Test
    void aJobDoesNotInheritTheRankOfTheAgentForTheOomKiller() {
        String line =
                """
                cd "$1" && mkfifo orders && echo 500 >/proc/self/oom_score_adj || exit
                perl "$0" mark cat /proc/self/oom_score_adj <>orders 2>&1 >/dev/null
                """;

        assertThat(run(line).strip()).isEqualTo("0");
    }

    /** Runs shell commands, with the keeper as $0 and a folder as $1. */
    private String run(String commands, String... wrapper) {
        List<String> command = new ArrayList<>(List.of(wrapper));
        String keeper = TwoHosts.script("lib") + "/keeper.pl";
        command.addAll(List.of("sh", "-c", commands, keeper, fixture.folder().toString()));
        return fixture.host().namespace().run(command.toArray(String[]::new));
    }
}
