package flip.agent.config.guarantees;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import flip.agent.config.json.Durations;
import flip.agent.config.json.ProblemText;
import flip.agent.config.value.WatchedAddresses;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Says when two servers can hold the same address or job. Systems of which the same is true share their sentences. */
final class SplitBrainRisks {
    private SplitBrainRisks() {}

    /** Returns a line for each verdict, which names all the ways in which a protected system can get two owners. */
    static List<String> verdicts(ClusterSpec clusterSpec) {
        List<String> lines = new ArrayList<>();
        namesBy(clusterSpec, spec -> verdict(spec, clusterSpec.configuration()))
                .asMap()
                .forEach((verdict, names) -> lines.add(ProblemText.list(names) + ": " + verdict + "."));
        return lines;
    }

    /** Returns what happens in each fault, under a heading that names the systems. */
    static List<String> details(ClusterSpec clusterSpec) {
        List<String> lines = new ArrayList<>();
        namesBy(clusterSpec, spec -> details(spec, clusterSpec)).asMap().forEach((details, names) -> {
            if (!details.isEmpty()) {
                lines.add(details.getFirst().formatted(ProblemText.list(names)));
                details.stream().skip(1).map(line -> "  " + line + ".").forEach(lines::add);
            }
        });
        return lines;
    }

    private static <T> Multimap<T, String> namesBy(ClusterSpec clusterSpec, Function<SystemSpec, T> text) {
        Multimap<T, String> names = LinkedHashMultimap.create();
        clusterSpec.systems().values().forEach(spec -> names.put(text.apply(spec), spec.name()));
        return names;
    }

    private static String verdict(SystemSpec spec, ClusterConfig configuration) {
        if (spec.kind() == SystemSpec.Kind.REPLICATE) {
            return "replicated, so all servers of the system are meant to run it at once";
        }
        if (!stops(spec)) {
            return "a split brain is possible, because a server that is cut off keeps what it holds";
        }
        String guard = Durations.spelled(spec.guardTime(configuration.timing()));
        boolean reliesOnDriver = spec.has(Step.DRIVER) && !hasKernelLease(spec);
        List<String> exceptions = new ArrayList<>();
        if (spec.has(Step.SCRIPTS)) {
            exceptions.add(
                    "\"down\" fails or takes longer than " + guard + " while the owner is silent for that whole time");
        }
        if (spec.unit().isPresent()) {
            exceptions.add(
                    spec.guard().isDefault()
                            ? "the unit holds something that outlives its processes"
                            : "the stop of the unit fails or takes longer than " + guard
                                    + " while the owner is silent for that whole time");
        }
        if (reliesOnDriver) {
            exceptions.add("the driver needs more than " + guard + " to release everything");
        }
        if (spec.has(Step.SCRIPTS) || reliesOnDriver) {
            exceptions.add("the agent and its " + (spec.has(Step.SCRIPTS) ? "helper" : "driver") + " both fail");
        } else if (spec.has(Step.JOB)) {
            exceptions.add("the agent and its driver both fail");
        }
        exceptions.add((exceptions.isEmpty() ? "" : "or ") + "the owner's whole host is suspended");
        return (configuration.witness() instanceof Witness.Gateway ? "apart from the gateway's risk, " : "")
                + "no split brain, unless " + String.join(", ", exceptions);
    }

    /** Returns a heading with {@code %s} for the names of the systems, and its sentences without their full stops. */
    private static ImmutableList<String> details(SystemSpec spec, ClusterSpec clusterSpec) {
        if (spec.kind() == SystemSpec.Kind.REPLICATE) {
            return ImmutableList.of();
        }
        Timing timing = clusterSpec.configuration().timing();
        return ImmutableList.<String>builder()
                .addAll(stops(spec) ? whenStopping(spec, clusterSpec) : whenFreezing(spec, timing))
                .addAll(laterSteps(spec, timing))
                .addAll(fence(spec))
                .build();
    }

    private static List<String> whenStopping(SystemSpec spec, ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        List<String> lines = new ArrayList<>();
        lines.add("For %s, with \"no_quorum_policy\": \"stop\":");
        // A lone voter has a lease only where the others have no quorum without it.
        lines.add("If no server can reach any other, "
                + (!configuration.witness().equals(Witness.NONE)
                        ? "only a server that reaches the witness can keep serving"
                        : configuration.roster().voters().size() == configuration.quorum()
                                ? "each voter keeps what it has"
                                : "everything is released"));
        if (hasKernelLease(spec)) {
            lines.add("If the agent or the driver hangs or is killed, the kernel lease blocks the address. That needs"
                    + " nftables, so run `flip doctor` on each server to check that it works");
        } else if (spec.has(Step.DRIVER)) {
            lines.add("If the agent hangs or is killed, the driver releases everything");
        }
        if (spec.has(Step.SCRIPTS)) {
            lines.addAll(scripts(spec, clusterSpec));
        }
        if (spec.unit().isPresent()) {
            lines.add("The processes of the unit are killed before the next owner starts, and systemd does not restart"
                    + " them, even if the agent or the driver hangs or is killed. A host that was suspended runs them"
                    + " for a moment when it resumes");
            lines.add(
                    spec.guard().isDefault()
                            ? "A server that is cut off kills the unit "
                                    + Durations.spelled(
                                            configuration.timing().guard().dividedBy(4))
                                    + " after its lease has ended. To allow for an ordinary stop, give the system a \"guard\""
                            : "A server that is cut off gives the unit its ordinary stop for up to three quarters of the system's \"guard\"");
        } else if (spec.has(Step.JOB)) {
            lines.add("The job is killed before the next owner starts, even if the agent hangs or is killed. A host"
                    + " that was suspended runs it for a moment when it resumes, so the job should check FLIP_EPOCH");
        }
        return lines;
    }

    private static List<String> scripts(SystemSpec spec, ClusterSpec clusterSpec) {
        Timing timing = clusterSpec.configuration().timing();
        long data = clusterSpec.systems().values().stream()
                .filter(SplitBrainRisks::stops)
                .flatMap(SystemSpec::data)
                .count();
        return List.of(
                "If any one of flip's processes hangs or is killed, a second one still starts \"down\" when the lease ends"
                        + (data > Guarantees.MAX_PARALLEL_RELEASES
                                ? ", " + Guarantees.MAX_PARALLEL_RELEASES + " at a time"
                                : "")
                        + ". A running \"alive\" delays that by up to "
                        + Durations.spelled(timing.guard().dividedBy(4)),
                "Nobody takes over from a server that can be heard until its \"down\" succeeds, "
                        + (spec.supervision().fence().isPresent() ? "it is fenced, " : "")
                        + "or you run `flip release --stopped` there");
    }

    private static List<String> whenFreezing(SystemSpec spec, Timing timing) {
        boolean yields = spec.conflict() == SystemSpec.Conflict.YIELD && WatchedAddresses.isAll(spec);
        List<String> lines = new ArrayList<>();
        lines.add("Can two servers hold the same address or job of %s? With \"no_quorum_policy\": \"freeze\":");
        lines.add("If the owner's host fails, or no server can reach any other: no");
        lines.add("If the owner is cut off from the others: yes, for as long as the network partition lasts"
                + (yields
                        ? ", or, if ARP still gets through, until it hears the other server announce the address"
                        : ""));
        lines.add(killedWhenFreezing(spec, timing));
        lines.add("If the owner's \"down\" script fails: yes, from " + Durations.spelled(spec.handoverTimeout())
                + " after the move until the script succeeds");
        if (spec.isLaterStep(Step.SCRIPTS)) {
            lines.add("If the agent is killed, \"down\" does not run until `flip release` or the agent's next start");
        }
        if (spec.isLaterStep(Step.JOB)) {
            lines.add("The job ends with its agent, but runs on two servers for as long as a network partition lasts");
        }
        return lines;
    }

    private static String killedWhenFreezing(SystemSpec spec, Timing timing) {
        if (spec.firstStep().step() == Step.JOB) {
            return "If the owner's agent is killed or hangs: no. If its whole host stalls: yes, for a moment when it"
                    + " resumes" + (spec.unit().isPresent() ? "" : ", so the job should check FLIP_EPOCH");
        }
        if (hasKernelLease(spec)) {
            return "If the owner's agent or driver is killed or hangs: no, because the kernel lease blocks the address"
                    + " (except during a network partition)";
        }
        String killed = "If the owner's agent is killed or hangs while its host keeps running: ";
        if (spec.has(Step.DRIVER)) {
            return killed + "no, provided that its driver releases everything within "
                    + Durations.spelled(spec.guardTime(timing))
                    + ". If the driver is killed as well: yes, until you run `flip release` there. If the driver hangs:"
                    + " yes, until you kill it and run `flip release`";
        }
        return killed + "yes, until you run `flip release` there or the agent starts again"
                + (WatchedAddresses.isAll(spec) && WatchedAddresses.isYieldedByWatch(spec.conflict(), spec.firstStep())
                        ? ". If it only hangs and ARP still gets through, the address watch removes the address when it"
                                + " hears the other server announce it"
                        : "");
    }

    private static List<String> laterSteps(SystemSpec spec, Timing timing) {
        List<String> lines = new ArrayList<>();
        if (spec.steps().size() > 1 && spec.groups().size() > 1) {
            lines.add("Each group, and each address outside a group, gets its own scripts and job, so several servers"
                    + " run them at once. To keep them all on one server, set \"type\": \"singleton\"");
        }
        if (spec.isLaterStep(Step.SCRIPTS)) {
            lines.add(
                    "A move waits for \"down\", which may take up to " + Durations.spelled(spec.timeout(Step.SCRIPTS)));
        }
        if (spec.steps().size() > 1 && spec.firstStep() instanceof ResourceAgent.Driver) {
            lines.add("If the agent is killed, the driver cannot tell the others that the scripts or the job have"
                    + " stopped. They therefore wait as they would for a failed server, at most "
                    + Durations.spelled(timing.pingTimeout().plus(spec.guardTime(timing))));
        }
        return lines;
    }

    private static List<String> fence(SystemSpec spec) {
        if (!spec.supervision().fence().isPresent()) {
            return List.of();
        }
        String timeout = Durations.spelled(spec.supervision().fence().timeout());
        return List.of(
                stops(spec)
                        ? "Fencing: a failover waits for the \"fence\" hook. After " + timeout + " without success,"
                                + " another server takes over from a silent one anyway, although that may still be running"
                        : "Fencing: with this policy, a failover does not wait for the \"fence\" hook. After " + timeout
                                + " without success, flip stops trying");
    }

    private static boolean stops(SystemSpec spec) {
        return spec.policy() == SystemSpec.NoQuorumPolicy.STOP;
    }

    /** Returns whether flip's own driver gives every address of a system a kernel lease. */
    private static boolean hasKernelLease(SystemSpec spec) {
        return spec.firstStep() instanceof ResourceAgent.Driver
                && WatchedAddresses.isBuiltIn(spec)
                && spec.kernelLeases().equals(Set.of(true));
    }
}
