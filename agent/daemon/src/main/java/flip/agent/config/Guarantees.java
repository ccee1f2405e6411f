package flip.agent.config;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import flip.agent.config.json.ProblemText;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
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

    /** The weaker promise of a gateway as witness, as a clause. All commands use these words. */
    public static final String GATEWAY_RISK =
            "with a gateway as witness, an address can have two owners while both servers reach the gateway, but not each other";

    /** The same as a sentence. */
    public static final String GATEWAY_PROMISE = "Weaker promise: " + GATEWAY_RISK + ".";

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
        sentences.add("Planned stop of an agent: no wait, only the down script and then the alive" + " script.");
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
        String howLong = configuration.witness() instanceof Witness.Gateway ? "Apart from that, how long" : "How long";
        systems.asMap().forEach((owners, names) -> {
            sentences.add(
                    howLong + " two servers may hold one address or job of " + ProblemText.list(names) + owners.get(0));
            owners.stream().skip(1).map(line -> "  " + line).forEach(sentences::add);
        });
        sentences.addAll(traffic(configuration));
        return new Guarantees(ImmutableList.copyOf(sentences));
    }

    private static String agreement(ClusterConfig configuration) {
        if (hasWitness(configuration)) {
            return "Nothing moves unless both voters agree, or the witness gives one the casting vote; any one of the three can be lost.";
        }
        int voters = configuration.roster().voters().size();
        int spare = voters - configuration.quorum();
        return "Nothing moves unless "
                + configuration.quorum()
                + " of "
                + count(voters)
                + " agree; "
                + (spare == 0
                        ? "when one is lost, nothing moves until it is back."
                        : "any " + count(spare) + " can be lost.");
    }

    private static List<String> failover(ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        Set<ServerId> voters = configuration.roster().voters();
        if (hasWitness(configuration) || voters.size() > configuration.quorum()) {
            return List.of(failover("a server", configuration.timing()));
        }
        String none = "There is no failover when a voter is lost: the others are no quorum. "
                + (voters.size() > 2 ? "Lower \"quorum\"." : "That takes three votes: add a witness or an arbiter.");
        boolean onlyVoters = clusterSpec.systems().values().stream().allMatch(it -> voters.containsAll(it.servers()));
        return onlyVoters ? List.of(none) : List.of(none, failover("a server without a vote", configuration.timing()));
    }

    private static String failover(String lost, Timing timing) {
        Duration most = timing.longestBinding();
        Duration average = most.minus(timing.gossipInterval().dividedBy(2));
        return "Failover, when " + lost + " is lost: at most " + Durations.spelled(most) + ", on average "
                + Durations.spelled(average) + ", then two round trips and the alive script.";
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
        return List.of(
                "The witness may take %s to answer when the standby is lost. After that, the owner has no lease until the answer comes. An answer later than %s delays a failover."
                        .formatted(Durations.spelled(spare), Durations.spelled(timing.guard())));
    }

    private static List<String> fence(SystemSpec spec) {
        if (!spec.supervision().fence().isPresent()) {
            return List.of();
        }
        String timeout = Durations.spelled(spec.supervision().fenceTimeout());
        return List.of(
                spec.policy() == SystemSpec.NoQuorumPolicy.STOP
                        ? "Fence: a failover waits for it. After %s without success, another server takes over all the same, while the lost one may still run."
                                .formatted(timeout)
                        : "Fence: under freeze, no failover waits for it. After %s without success, flip stops trying."
                                .formatted(timeout));
    }

    /** How long each fault may leave a datum of a system with two owners. The policy comes first. */
    private static ImmutableList<String> owners(SystemSpec spec, ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        boolean driver = spec.firstStep() instanceof ResourceAgent.Driver;
        String byDriver = "never, if its driver releases everything within "
                + Durations.spelled(configuration.timing().guard());
        String killed = "the owner's agent is killed or hangs, but its host runs on: "
                + (driver
                        ? byDriver
                                + ". If the driver is killed,"
                                + " too: until `flip release` is run there. If the driver"
                                + " hangs: until it is killed and `flip release` is run"
                        : "until `flip release` is run there, or its agent is started" + " again");
        if (spec.firstStep().step() == Step.JOB) {
            killed =
                    "the owner's agent is killed or hangs: never. If its whole host is paused: for a moment when it wakes, so check FLIP_EPOCH";
        } else if (hasKernelLease(spec)) {
            killed = "the owner's agent or driver is killed or hangs: never, the kernel lease stops the address";
        }
        String cutOff = "the owner is cut off from the others: ";
        if (spec.policy() == SystemSpec.NoQuorumPolicy.FREEZE) {
            boolean yields = spec.conflict() == SystemSpec.Conflict.YIELD && WatchedAddresses.isAll(spec);
            return ImmutableList.of(
                    " (freeze):",
                    "the owner's host is lost, or no server reaches another: never",
                    cutOff
                            + "for the length of the partition"
                            + (yields ? "; if ARP still passes, until it hears the other server" + " announce" : ""),
                    killed + (hasKernelLease(spec) ? ", except in a partition" : ""),
                    "the owner's down script fails: from "
                            + Durations.spelled(spec.handoverTimeout())
                            + " after the move until the script succeeds");
        }
        // A lone voter has a lease only where the others have no quorum without it.
        String isolated = "no server reaches another: never, "
                + (hasWitness(configuration)
                        ? "only a server that reaches the witness can go on"
                        : configuration.roster().voters().size() == configuration.quorum()
                                ? "each voter keeps what it has"
                                : "everything is released");
        if (hasKernelLease(spec)) {
            return ImmutableList.of(
                    " (stop):",
                    "the owner's host is lost, or cut off from the others: never",
                    isolated,
                    killed,
                    "the owner's whole host is suspended: for a moment when it wakes",
                    "A kernel lease needs nftables: `flip doctor` checks that on each server.");
        }
        return ImmutableList.of(
                " (stop):",
                "the owner's host is lost: never",
                isolated,
                cutOff + (driver ? byDriver : released(clusterSpec)),
                killed,
                "the owner's down script fails: never, no other server takes over. If the owner is"
                        + " also cut off, or its agent hangs: until the script succeeds");
    }

    /** Guarantees of the steps after the first. {@link #owners} speaks only of the first. */
    private static List<String> laterSteps(SystemSpec spec, Timing timing) {
        List<String> lines = new ArrayList<>();
        boolean stops = spec.policy() == SystemSpec.NoQuorumPolicy.STOP;
        if (spec.steps().size() > 1 && spec.groups().size() > 1) {
            lines.add(
                    "Each group, and each address outside a group, gets its own scripts and job, so several servers run them at once."
                            + " \"type\": \"singleton\" keeps them all together.");
        }
        if (spec.isLaterStep(Step.SCRIPTS)) {
            lines.add(
                    "Scripts: each run may take "
                            + Durations.spelled(spec.timeout(Step.SCRIPTS))
                            + ". A move waits for down. After a killed agent, down runs only at `flip release` or the next start.");
            if (stops) {
                lines.add("Scripts: if the owner is cut off, a down longer than the guard of "
                        + Durations.spelled(timing.guard())
                        + " overlaps with the next owner's alive"
                        + (spec.supervision().fence().isPresent()
                                ? ", unless the fence succeeds."
                                : ". A \"fence\" prevents that."));
            }
        }
        if (spec.isLaterStep(Step.JOB)) {
            lines.add(
                    stops
                            ? "Job: it is killed before the next owner starts. A paused host runs it for a moment when it wakes, so check FLIP_EPOCH."
                            : "Job: it ends with its agent, but runs twice for the length of a partition.");
        }
        if (spec.steps().size() > 1 && spec.firstStep() instanceof ResourceAgent.Driver) {
            lines.add(
                    "No last will speaks for scripts or a job: a killed agent is replaced like a lost server, after at most "
                            + Durations.spelled(timing.longestBinding())
                            + ".");
        }
        return lines;
    }

    /** Returns whether flip's own driver gives every address of a system a kernel lease. */
    private static boolean hasKernelLease(SystemSpec spec) {
        return spec.firstStep() instanceof ResourceAgent.Driver
                && WatchedAddresses.isBuiltIn(spec)
                && ResourceAgentReader.kernelLeases(spec).equals(Set.of(true));
    }

    /** States the condition under which scripts release everything in time. They run side by side, up to a limit. */
    private static String released(ClusterSpec clusterSpec) {
        Duration guard = clusterSpec.configuration().timing().guard();
        String afterAlive = Durations.spelled(guard.multipliedBy(3).dividedBy(4));
        long data = clusterSpec.systems().values().stream()
                .filter(spec -> spec.policy() == SystemSpec.NoQuorumPolicy.STOP)
                .flatMap(spec -> spec.groups().stream())
                .mapToLong(group -> group.data().size())
                .sum();
        return "never, if all its down scripts"
                + (data > MAX_PARALLEL_RELEASES ? ", " + MAX_PARALLEL_RELEASES + " at a time," : "")
                + " end within "
                + afterAlive
                + ", or within "
                + Durations.spelled(guard)
                + " if no alive script hangs";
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
