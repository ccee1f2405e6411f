package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.process.Cgroup;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether jobs get cgroups, and whether units are safe to fail over. Without a running agent, it answers for one
 * that is started like this command.
 */
final class JobsCheck {
    private JobsCheck() {}

    /** Says of each unit that it is fine, unless it is among the faults. */
    static List<Finding> findings(List<SystemSpec> systems, Optional<StatusReport> agent, List<Finding> faults) {
        Stream<Finding> units = systems.stream()
                .flatMap(system -> system.unit().stream()
                        .map(it ->
                                Finding.ok("unit of " + system.name(), "is " + it + ", which flip can start and stop")))
                .filter(unit -> faults.stream().noneMatch(it -> it.check().equals(unit.check())));
        return Stream.concat(cgroups(systems, agent).stream(), units).toList();
    }

    private static List<Finding> cgroups(List<SystemSpec> systems, Optional<StatusReport> agent) {
        if (systems.stream().noneMatch(it -> it.has(Step.JOB) && it.unit().isEmpty())) {
            return List.of();
        }
        long pid = agent.isPresent()
                ? agent.get().agent().pid()
                : ProcessHandle.current().pid();
        return List.of(Cgroup.delegatedTo(pid)
                .map(JobsCheck::withCgroup)
                .orElseGet(() -> Finding.warn(
                        "jobs",
                        "each job gets only a process group, so a child process that detaches may"
                                + " survive when the job is stopped",
                        "use the systemd unit from flip's package, or let the agent write to its cgroup"
                                + " (version 2)")));
    }

    private static Finding withCgroup(Cgroup cgroup) {
        // The root has no cgroup.kill on any kernel.
        return cgroup.killsAnyUser() || cgroup.isRoot()
                ? Finding.ok("jobs", "each job gets a cgroup")
                : Finding.warn(
                        "jobs",
                        "this kernel has no cgroup.kill, so a job that keeps forking may survive being" + " stopped",
                        "use Linux 5.14 or later for such a job");
    }
}
