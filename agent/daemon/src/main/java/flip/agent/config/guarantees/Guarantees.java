package flip.agent.config.guarantees;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import flip.agent.config.json.Durations;
import flip.agent.config.json.ProblemText;
import flip.agent.config.value.Tiebreaker;
import flip.agent.config.value.WatchedAddresses;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Guard;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Guarantees of a configuration, computed from its timings, in sentences.
 *
 * @param sentences one for each line
 */
public record Guarantees(ImmutableList<String> sentences) {
    /** Maximum number of {@code down} scripts that an agent runs at a time. */
    public static final int MAX_PARALLEL_RELEASES = 1024;

    /** The risk of a gateway as witness, as a sentence. */
    public static final String GATEWAY_PROMISE = "Weaker guarantee: " + Tiebreaker.GATEWAY_RISK + ".";

    /** What to do about the wait of a system whose configuration does not say how long its {@code down} takes. */
    public static final String GUARD_REMEDY =
            "write the longest time that the script needs into the system, such as \"guard\": \"2 s\"";

    /**
     * A longer default guard is pointed out, because it may come from a time limit that was raised for {@code alive}.
     */
    private static final Duration USUAL_GUARD = Duration.ofSeconds(10);

    /** Works out the guarantees of a configuration. */
    public static Guarantees of(ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        if (configuration.roster().servers().size() == 1) {
            return new Guarantees(ImmutableList.of("There is only one server, so no other can take over."));
        }
        List<String> sentences = new ArrayList<>();
        sentences.add(agreement(configuration));
        sentences.addAll(failover(clusterSpec));
        sentences.addAll(witness(configuration));
        sentences.add("A planned stop of an agent waits for no timeout, so the move takes only the time to release"
                + " and then to acquire.");
        Multimap<ImmutableList<String>, String> systems = LinkedHashMultimap.create();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            if (spec.kind() != SystemSpec.Kind.REPLICATE) { // All its servers hold the data.
                systems.put(
                        ImmutableList.<String>builder()
                                .addAll(owners(spec, clusterSpec))
                                .addAll(laterSteps(spec, configuration.timing()))
                                .addAll(fence(spec))
                                .build(),
                        spec.name());
            }
        }
        String howLong =
                configuration.witness() instanceof Witness.Gateway ? "Apart from the gateway's risk, can" : "Can";
        systems.asMap().forEach((owners, names) -> {
            sentences.add(howLong + " two servers hold the same address or job of " + ProblemText.list(names)
                    + owners.get(0));
            owners.stream()
                    .skip(1)
                    .map(line -> "  " + line + (line.endsWith(".") ? "" : "."))
                    .forEach(sentences::add);
        });
        sentences.addAll(traffic(configuration));
        return new Guarantees(ImmutableList.copyOf(sentences));
    }

    /** Names the setting behind the wait of a system, and says how to shorten that wait. */
    public static String guardAdvice(String system, Guard guard) {
        return "The \"guard\" of system %s is %s. %s"
                .formatted(
                        system,
                        Durations.spelled(guard.time()),
                        guard.isDefault()
                                ? defaultGuardAdvice(guard)
                                : "Lower it only if the release never takes that long.");
    }

    /** Returns whether a failover of the system waits unusually long, although nobody has written that guard. */
    public static boolean hasLongDefaultGuard(SystemSpec spec, Timing timing) {
        return isLongDefault(spec.guard()) && spec.ownGuard().compareTo(timing.guard()) > 0;
    }

    private static boolean isLongDefault(Guard guard) {
        return guard.isDefault() && guard.time().compareTo(USUAL_GUARD) > 0;
    }

    private static String defaultGuardAdvice(Guard guard) {
        return (isLongDefault(guard)
                        ? "That is unusually long, because the default is"
                        : "That is the default, which is")
                + " the time limit of your down script. For a faster failover, " + GUARD_REMEDY + ".";
    }

    private static String agreement(ClusterConfig configuration) {
        if (hasWitness(configuration)) {
            return "Nothing moves unless both voters agree, or the witness gives one of them the casting vote"
                    + " (the right to act alone). The cluster therefore tolerates the loss of either voter or of"
                    + " the witness.";
        }
        int voters = configuration.roster().voters().size();
        int spare = voters - configuration.quorum();
        return "Nothing moves unless "
                + configuration.quorum()
                + " of "
                + count(voters)
                + " agree, so "
                + (spare == 0
                        ? "if one of them fails, nothing moves until it is back."
                        : "the cluster tolerates the loss of any " + count(spare) + ".");
    }

    private static List<String> failover(ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        Set<ServerId> voters = configuration.roster().voters();
        if (hasWitness(configuration) || voters.size() > configuration.quorum()) {
            return failover("a server", clusterSpec);
        }
        String none = "There is no failover when a voter fails, because the remaining votes are not a quorum. "
                + (voters.size() > 2
                        ? "Lower \"quorum\" to allow one."
                        : "A failover needs a tiebreaker, so add a witness or an arbiter.");
        boolean onlyVoters = clusterSpec.systems().values().stream().allMatch(it -> voters.containsAll(it.servers()));
        return onlyVoters
                ? List.of(none)
                : ImmutableList.<String>builder()
                        .add(none)
                        .addAll(failover("a non-voting server", clusterSpec))
                        .build();
    }

    private static List<String> failover(String lost, ClusterSpec clusterSpec) {
        return ImmutableList.<String>builder()
                .add(failover(lost, clusterSpec.configuration().timing()))
                .addAll(ownGuards(clusterSpec))
                .build();
    }

    private static String failover(String lost, Timing timing) {
        Duration most = timing.longestBinding();
        Duration average = most.minus(timing.gossipInterval().dividedBy(2));
        return "Failover: when " + lost + " fails, the others wait at most " + Durations.spelled(most) + " (on average "
                + Durations.spelled(average)
                + "). They then need two network round trips, plus the time to acquire the address or job.";
    }

    /** Names the systems that fail over later than the others, and the setting that decides by how much. */
    private static List<String> ownGuards(ClusterSpec clusterSpec) {
        Timing timing = clusterSpec.configuration().timing();
        Multimap<Guard, String> systems = LinkedHashMultimap.create();
        clusterSpec.systems().values().stream()
                .filter(spec -> spec.ownGuard().compareTo(timing.guard()) > 0)
                .forEach(spec -> systems.put(spec.guard(), spec.name()));
        List<String> sentences = new ArrayList<>();
        systems.asMap()
                .forEach((guard, names) -> sentences.add(
                        "For %s they wait %s instead, because a server that is cut off gets a \"guard\" of %s to release it.%s"
                                .formatted(
                                        ProblemText.list(names),
                                        Durations.spelled(timing.pingTimeout().plus(guard.time())),
                                        Durations.spelled(guard.time()),
                                        guard.isDefault() ? " " + defaultGuardAdvice(guard) : "")));
        return sentences;
    }

    private static boolean hasWitness(ClusterConfig configuration) {
        return !configuration.witness().equals(Witness.NONE);
    }

    private static List<String> witness(ClusterConfig configuration) {
        if (configuration.witness() instanceof Witness.Gateway) {
            return List.of(GATEWAY_PROMISE);
        }
        if (!hasWitness(configuration)) {
            return List.of();
        }
        // W2: the owner asks the witness after L/2 of silence, and the standby after L.
        Timing timing = configuration.timing();
        Duration spare = timing.pingTimeout().dividedBy(2);
        return List.of(("If the standby fails, the witness has %s to answer. After that, the owner is without a"
                        + " lease until the answer arrives. If the owner fails, an answer that takes longer than"
                        + " %s delays the failover.")
                .formatted(Durations.spelled(spare), Durations.spelled(timing.guard())));
    }

    private static List<String> fence(SystemSpec spec) {
        if (!spec.supervision().fence().isPresent()) {
            return List.of();
        }
        String timeout = Durations.spelled(spec.supervision().fence().timeout());
        return List.of(
                spec.policy() == SystemSpec.NoQuorumPolicy.STOP
                        ? ("Fencing: a failover waits for the \"fence\" hook. After %s without success,"
                                        + " another server takes over anyway, although the lost server may still be"
                                        + " running.")
                                .formatted(timeout)
                        : ("Fencing: with this policy, a failover does not wait for the \"fence\" hook."
                                        + " After %s without success, flip stops trying.")
                                .formatted(timeout));
    }

    /** How long each fault may leave a datum of a system with two owners. The policy comes first. */
    private static ImmutableList<String> owners(SystemSpec spec, ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        boolean driver = spec.firstStep() instanceof ResourceAgent.Driver;
        String byDriver = "no, provided that its driver releases everything within "
                + Durations.spelled(spec.guardTime(configuration.timing()));
        String killed = "If the owner's agent is killed or hangs while its host keeps running: "
                + (driver
                        ? byDriver
                                + ". If the driver is killed as well: yes, until you run `flip release`"
                                + " there. If the driver hangs: yes, until you kill it and run `flip"
                                + " release`"
                        : "yes, until you run `flip release` there or the agent starts again");
        if (spec.firstStep().step() == Step.JOB) {
            killed = "If the owner's agent is killed or hangs: no. If its whole host stalls: yes, for a"
                    + " moment when it resumes, so the job should check FLIP_EPOCH";
        } else if (hasKernelLease(spec)) {
            killed = "If the owner's agent or driver is killed or hangs: no, because the kernel lease blocks the"
                    + " address";
        } else if (WatchedAddresses.isAll(spec)
                && WatchedAddresses.isYieldedByWatch(spec.conflict(), spec.firstStep())) {
            killed += ". If it only hangs and ARP still gets through, the address watch removes the address when it"
                    + " hears the other server announce it";
        }
        String cutOff = "If the owner is cut off from the others: ";
        if (spec.policy() == SystemSpec.NoQuorumPolicy.FREEZE) {
            boolean yields = spec.conflict() == SystemSpec.Conflict.YIELD && WatchedAddresses.isAll(spec);
            return ImmutableList.of(
                    " (a split brain)? With \"no_quorum_policy\": \"freeze\":",
                    "If the owner's host fails, or no server can reach any other: no",
                    cutOff
                            + "yes, for as long as the network partition lasts"
                            + (yields
                                    ? ", or, if ARP still gets through, until it hears the other server announce"
                                            + " the address"
                                    : ""),
                    killed + (hasKernelLease(spec) ? " (except during a network partition)" : ""),
                    "If the owner's \"down\" script fails: yes, from "
                            + Durations.spelled(spec.handoverTimeout())
                            + " after the move until the script succeeds");
        }
        // A lone voter has a lease only where the others have no quorum without it.
        String isolated = "If no server can reach any other: no, because "
                + (hasWitness(configuration)
                        ? "only a server that reaches the witness can keep serving"
                        : configuration.roster().voters().size() == configuration.quorum()
                                ? "each voter keeps what it has"
                                : "everything is released");
        if (hasKernelLease(spec)) {
            return ImmutableList.of(
                    " (a split brain)? With \"no_quorum_policy\": \"stop\":",
                    "If the owner's host fails, or is cut off from the others: no",
                    isolated,
                    killed,
                    "If the owner's whole host is suspended: yes, for a moment when it resumes",
                    "The kernel lease needs nftables. Run `flip doctor` on each server to check that it works");
        }
        return ImmutableList.of(
                " (a split brain)? With \"no_quorum_policy\": \"stop\":",
                "If the owner's host fails: no",
                isolated,
                cutOff + (driver ? byDriver : released(spec, clusterSpec)),
                killed,
                "If the owner's \"down\" script fails: no, because no other server takes over. If the"
                        + " owner is also cut off, or its agent hangs: yes, until the script succeeds");
    }

    /** Guarantees of the steps after the first. {@link #owners} speaks only of the first. */
    private static List<String> laterSteps(SystemSpec spec, Timing timing) {
        List<String> lines = new ArrayList<>();
        boolean stops = spec.policy() == SystemSpec.NoQuorumPolicy.STOP;
        if (spec.steps().size() > 1 && spec.groups().size() > 1) {
            lines.add("Each group, and each address outside a group, gets its own scripts and job, so"
                    + " several servers run them at once. To keep them all on one server, set \"type\":"
                    + " \"singleton\".");
        }
        if (spec.isLaterStep(Step.SCRIPTS)) {
            lines.add("Scripts: each run may take up to "
                    + Durations.spelled(spec.timeout(Step.SCRIPTS))
                    + ", and a move waits for \"down\" to finish. If the agent is killed,"
                    + " \"down\" does not run until `flip release` or the agent's next start.");
            if (stops) {
                lines.add("Scripts: if the owner is cut off and \"down\" takes longer than the guard time of "
                        + Durations.spelled(spec.guardTime(timing))
                        + ", it overlaps with \"alive\" on the next owner"
                        + (spec.supervision().fence().isPresent()
                                ? ", unless the fence succeeds."
                                : ". A longer \"guard\" in the system, or a \"fence\" hook, prevents that."));
            }
        }
        if (spec.isLaterStep(Step.JOB)) {
            lines.add(
                    stops
                            ? "Job: it is killed before the next owner starts. A host that has stalled"
                                    + " runs it for a moment when it resumes, so the job should check FLIP_EPOCH."
                            : "Job: it ends with its agent, but runs on two servers for as long as a"
                                    + " network partition lasts.");
        }
        if (spec.steps().size() > 1 && spec.firstStep() instanceof ResourceAgent.Driver) {
            lines.add("If the agent is killed, the driver cannot tell the others that the scripts or the"
                    + " job have stopped. They therefore wait as they would for a failed server, at most "
                    + Durations.spelled(timing.pingTimeout().plus(spec.guardTime(timing)))
                    + ".");
        }
        return lines;
    }

    /** Returns whether flip's own driver gives every address of a system a kernel lease. */
    private static boolean hasKernelLease(SystemSpec spec) {
        return spec.firstStep() instanceof ResourceAgent.Driver
                && WatchedAddresses.isBuiltIn(spec)
                && spec.kernelLeases().equals(Set.of(true));
    }

    /** States the condition under which scripts release everything in time. They run side by side, up to a limit. */
    private static String released(SystemSpec system, ClusterSpec clusterSpec) {
        Timing timing = clusterSpec.configuration().timing();
        Duration guard = system.guardTime(timing);
        String afterAlive = Durations.spelled(guard.minus(timing.guard().dividedBy(4)));
        long data = clusterSpec.systems().values().stream()
                .filter(spec -> spec.policy() == SystemSpec.NoQuorumPolicy.STOP)
                .flatMap(spec -> spec.groups().stream())
                .mapToLong(group -> group.data().size())
                .sum();
        return "no, provided that all its \"down\" scripts"
                + (data > MAX_PARALLEL_RELEASES ? ", " + MAX_PARALLEL_RELEASES + " at a time," : "")
                + " finish within "
                + afterAlive
                + ", or within "
                + Durations.spelled(guard)
                + " if no \"alive\" script hangs";
    }

    /** Describes the traffic of an idle cluster. */
    private static List<String> traffic(ClusterConfig configuration) {
        int servers = configuration.roster().servers().size();
        int voters = configuration.roster().voters().size();
        Timing timing = configuration.timing();
        if (voters == servers) {
            return List.of(traffic("Each server", servers - 1, timing));
        }
        int others = Math.min(timing.pingPerInterval(), servers - voters - 1);
        return List.of(
                traffic("Each voter", servers - 1, timing),
                traffic("Each server that does not vote", voters + others, timing));
    }

    /** A server answers as many pings as it sends. */
    private static String traffic(String who, int pings, Timing timing) {
        long tenths = Math.round(20_000.0 * pings / timing.gossipInterval().toMillis());
        String packets = tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10);
        return who + " sends about " + packets + " packets a second.";
    }

    private static String count(int voters) {
        return voters + (voters == 1 ? " voter" : " voters");
    }
}
