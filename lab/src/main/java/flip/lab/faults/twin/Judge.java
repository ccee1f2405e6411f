package flip.lab.faults.twin;

import static flip.lab.faults.twin.Fault.Kind.BLOCKED_HEARTBEATS;
import static flip.lab.faults.twin.Fault.Kind.SILENT_PORT;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Compares what the two programs did in a step. A pure function. */
final class Judge {
    /** Time for which flip may lag behind keepalived in a step, in all. */
    static final Duration MIN_OUTAGE = Duration.ofSeconds(10);

    private static final Duration MIN_SILENT_OUTAGE = Duration.ofSeconds(15);

    /** I20: with the gateway, an address may always have two owners for this long. */
    private static final Duration GATEWAY_OVERLAP = Duration.ofSeconds(1);

    private Judge() {}

    /** Returns the findings of a step. Only a disruption is judged for all addresses together. */
    static List<Finding> findings(Outcome outcome) {
        List<Finding> findings = new ArrayList<>();
        for (String address : outcome.step().layout().addresses()) {
            twoOwners(outcome, address).ifPresent(it -> findings.add(new Finding(Finding.Kind.TWO_OWNERS, it)));
            outage(outcome, address).ifPresent(it -> findings.add(new Finding(Finding.Kind.OUTAGE, it)));
            silentOutage(outcome, address).ifPresent(it -> findings.add(new Finding(Finding.Kind.SILENT_OUTAGE, it)));
        }
        disruption(outcome).ifPresent(it -> findings.add(new Finding(Finding.Kind.DISRUPTION, it)));
        return findings;
    }

    private static Optional<ImmutableRangeSet<Duration>> twoOwners(Outcome outcome, String address) {
        RangeSet<Duration> overlaps = TreeRangeSet.create(outcome.flip().twoOwners(address));
        Step step = outcome.step();
        if (step.thirdVote() != ThirdVote.GATEWAY) {
            return overlaps.asRanges().stream().findFirst().map(ImmutableRangeSet::of);
        }
        // I20: a server has won through the gateway, and then the other one no longer hears its ARP answers.
        if (step.faults().get(0).is(BLOCKED_HEARTBEATS)) {
            step.faults(SILENT_PORT).forEach(it -> overlaps.remove(Range.closed(it.start(), outcome.repairedAt())));
        }
        return overlaps.asRanges().stream()
                .filter(it -> Times.length(it).compareTo(GATEWAY_OVERLAP) > 0)
                .findFirst()
                .map(ImmutableRangeSet::of);
    }

    private static Optional<ImmutableRangeSet<Duration>> outage(Outcome outcome, String address) {
        RangeSet<Duration> splitBrain = TreeRangeSet.create(outcome.keepalived().twoOwners(address));
        // An owner behind a silent port reaches no client, so it does not count against keepalived.
        outcome.step()
                .faults(SILENT_PORT)
                .forEach(it -> splitBrain.remove(Range.closed(it.start(), outcome.repairedAt())));
        ImmutableRangeSet<Duration> behind = outcome.flip()
                .unanswered(address)
                .difference(outcome.keepalived().unanswered(address))
                .difference(splitBrain);
        return Times.total(behind).compareTo(MIN_OUTAGE) >= 0 ? Optional.of(behind) : Optional.empty();
    }

    private static Optional<ImmutableRangeSet<Duration>> silentOutage(Outcome outcome, String address) {
        Observation flip = outcome.flip();
        RangeSet<Duration> silent = TreeRangeSet.create(flip.unanswered(address));
        flip.critical().forEach(moment -> silent.remove(Range.singleton(moment)));
        return flip.running().keySet().stream()
                .flatMap(server -> ableToNotice(outcome, server).intersection(silent).asRanges().stream())
                .filter(it -> Times.length(it).compareTo(MIN_SILENT_OUTAGE) >= 0)
                .max(Comparator.comparing(Times::length))
                .map(ImmutableRangeSet::of);
    }

    /**
     * Returns when the agent of a server ran, and could notice an outage.
     *
     * <p>A server that has won at the store cannot notice that its own switch port falls silent afterwards. It keeps
     * its carrier, and hears neither its partner nor the store, just as if only those two had failed. In that case it
     * still serves, so calling this state critical would be a false alarm.
     */
    private static ImmutableRangeSet<Duration> ableToNotice(Outcome outcome, String server) {
        RangeSet<Duration> times =
                TreeRangeSet.create(outcome.flip().running().getOrDefault(server, ImmutableRangeSet.of()));
        if (outcome.storeWinner().filter(server::equals).isPresent()) {
            outcome.step()
                    .faults(SILENT_PORT)
                    .filter(it -> it.server().equals(server))
                    .forEach(it -> times.remove(Range.closed(it.start(), outcome.repairedAt())));
        }
        return ImmutableRangeSet.copyOf(times);
    }

    private static Optional<ImmutableRangeSet<Duration>> disruption(Outcome outcome) {
        Observation keepalived = outcome.keepalived();
        if (keepalived.moved() || !keepalived.lostConnections().isEmpty()) {
            return Optional.empty();
        }
        // A standby without its cable or its service runs FAULT under keepalived, too.
        List<String> faulty = keepalived.faultScripts().stream()
                .map(Observation.Script::server)
                .toList();
        List<Duration> moments = new ArrayList<>(outcome.flip().lostConnections());
        outcome.flip().faultScripts().stream()
                .filter(script -> !faulty.contains(script.server()))
                .forEach(script -> moments.add(script.at()));
        return moments.isEmpty()
                ? Optional.empty()
                : Optional.of(ImmutableRangeSet.unionOf(Lists.transform(moments, Range::singleton)));
    }
}
