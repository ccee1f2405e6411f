package flip.agent.config.guarantees;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import flip.agent.config.json.Durations;
import flip.agent.config.json.ProblemText;
import flip.agent.config.value.Tiebreaker;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Guard;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Guarantees of a configuration, computed from its timings, in sentences. The verdict on each system comes first.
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
        List<String> sentences = new ArrayList<>(SplitBrainRisks.verdicts(clusterSpec));
        sentences.add(agreement(configuration));
        sentences.addAll(failover(clusterSpec));
        sentences.addAll(witness(configuration));
        sentences.add("A planned stop of an agent waits for no timeout, so the move takes only the time to release"
                + " and then to acquire.");
        sentences.addAll(SplitBrainRisks.details(clusterSpec));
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
