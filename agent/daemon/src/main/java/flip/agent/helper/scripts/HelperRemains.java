package flip.agent.helper.scripts;

import flip.agent.driver.DriverProcess;
import flip.agent.os.Account;
import flip.agent.process.HostProcesses;
import flip.agent.process.ProcessTree;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.systems.catalog.RunAs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills a script helper that has hung or died, with the scripts that it was running. It finds those by their marks, so
 * it spares the daemons that finished runs have left.
 */
final class HelperRemains {
    /** A process that takes longer to die hangs in the kernel, and can no longer act. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger("flip.scripts");

    private HelperRemains() {}

    /**
     * Kills the processes, and waits for their end.
     *
     * @param runs the runs that may be under way
     */
    static void kill(DriverProcess helper, String markPrefix, List<ScriptRun> runs) {
        helper.kill();
        List<String> marks = new ArrayList<>();
        // bin/flip gives the helper this mark, which a script has from its fork until its exec.
        marks.add("helper-" + helper.pid());
        runs.forEach(run -> marks.add(ScriptRunner.mark(markPrefix, run.id())));
        HostProcesses processes = ScriptRunner.hostProcesses();
        runs.stream().flatMap(run -> run.user().stream()).distinct().forEach(user -> include(processes, user));
        ProcessTree tree = new ProcessTree(Set.of(), () -> processes.marked(marks));
        tree.kill();
        tree.isGoneWithin(TIMEOUT);
    }

    private static void include(HostProcesses processes, RunAs user) {
        try {
            processes.include(Account.forLaunch(user.toString()));
        } catch (IOException e) {
            log.warn("scripts of user {} may outlive the script helper: {}", user, e.getMessage());
        }
    }
}
