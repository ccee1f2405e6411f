package flip.systems.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import flip.membership.protocol.Message.PingReport;
import flip.membership.protocol.Message.PingResult;
import flip.membership.protocol.Message.PingResult.Verdict;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the addresses that are held, but no longer answer a ping. This only informs the status: nothing moves for it.
 *
 * <p>Up to two servers <em>observe</em> each address. An observer finds it <em>silent</em> only if it has answered
 * before, because some addresses never answer pings. The observer then tells all servers, and the other observer adds
 * its own result. The status reports the address only if it answers neither of them.
 *
 * <p>An observer that has just started learns from the other's report that the address used to answer. Otherwise a
 * rolling restart would end the alarm.
 *
 * <p>An observer pings its addresses in turn. With thousands of them a turn takes minutes, so every second ping goes to
 * an address that has missed one.
 */
public final class AddressPings {
    /** Longest wait for an answer. */
    public static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final int MAX_OBSERVERS = 2;
    private static final int MAX_PINGS_PER_SECOND = 10;

    /** Least time between two pings of one address, and time between two equal reports. */
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** An address is silent after so many missed pings in a row, which span {@link #MIN_SILENCE}. */
    private static final int MIN_MISSES = 3;

    private static final Duration MIN_SILENCE = Duration.ofMillis(3500);

    /** Time after a move in which a missed ping does not count. Switches and routers may still be learning. */
    private static final Duration MOVE_GRACE = Duration.ofSeconds(3);

    /** With up to this many addresses, a turn is so short that those which have missed a ping need no extra ones. */
    private static final int FEW_ADDRESSES = 20;

    /** Most addresses whose misses are counted. More would slow the verdict on each, and not change the status. */
    private static final int MAX_SUSPECTS = 32;

    private static final Duration REPORT_RETENTION = Duration.ofSeconds(3);

    /** Outcome of a ping. */
    public enum Outcome {
        ANSWERED,
        MISSED,
        /**
         * There was no answer, but the address was not known to be held, its owner answers no ping, or this server had
         * no lease.
         */
        EXCUSED,
        /** There was no answer, and this server's own network may be the cause. */
        UNSENT
    }

    /**
     * An address that does not answer.
     *
     * @param observers servers that it has answered before
     */
    public record Silence(DatumName datum, ServerId owner, ImmutableList<ServerId> observers) {}

    private record Received(Map<Long, Verdict> verdicts, Moment until) {}

    /** One address with one owner. */
    private static final class Target {
        final DatumName datum;
        final ServerId owner;
        final Moment countsFrom;
        List<ServerId> observers = List.of();
        boolean hasAnswered;

        /** Whether only the other observer has had an answer. */
        boolean isInherited;

        int misses;
        Moment firstMissAt = Moment.NEVER;
        Moment lastMissAt = Moment.NEVER;
        Moment pingedAt = Moment.NEVER;

        Target(Moment now, DatumName datum, ServerId owner) {
            this.datum = datum;
            this.owner = owner;
            countsFrom = now.plus(MOVE_GRACE);
        }

        long digest() {
            return Wire.digest(datum + " " + owner);
        }

        Verdict verdict() {
            if (!hasAnswered) {
                return Verdict.UNKNOWN;
            }
            if (misses >= MIN_MISSES && lastMissAt.since(firstMissAt).compareTo(MIN_SILENCE) >= 0) {
                return Verdict.SILENT;
            }
            return isInherited ? Verdict.UNKNOWN : Verdict.ANSWERS;
        }
    }

    private final ServerId self;
    private final Map<ServerId, Received> reports = new TreeMap<>();

    /** Observed addresses that have missed a ping. */
    private final Set<Target> suspects = new LinkedHashSet<>();

    private Map<DatumName, Target> targets = new LinkedHashMap<>();

    /** Filled only once a report names an address, because thousands of digests would delay each takeover. */
    private final Map<Long, Target> byDigest = new LinkedHashMap<>();

    private List<Target> observed = List.of();
    private int next;
    private boolean isSuspectsTurn;
    private PingReport lastReport = new PingReport(ImmutableList.of());
    private Moment reportedAt = Moment.NEVER;

    public AddressPings(ServerId self) {
        this.self = self;
    }

    /**
     * Takes a new plan.
     *
     * @param addresses data that can be pinged, each with at most one owner
     */
    public void planned(Moment now, Plan plan, Collection<DatumName> addresses) {
        Map<DatumName, Target> former = targets;
        targets = LinkedHashMap.newLinkedHashMap(addresses.size());
        byDigest.clear();
        observed = new ArrayList<>();
        Map<String, Map<ServerId, List<ServerId>>> observers = new TreeMap<>();
        for (DatumName datum : addresses) {
            Optional<PlacedGroup> placed = plan.find(datum);
            Target before = former.get(datum);
            if (placed.isEmpty() || (placed.get().owners().isEmpty() && before == null)) {
                continue;
            }
            // Without an owner nobody observes the address, but its history is kept.
            ServerId owner = placed.get().owners().isEmpty()
                    ? self
                    : placed.get().owners().get(0);
            boolean isObservable =
                    !placed.get().owners().isEmpty() && !plan.revision().isPaused();
            Target target = before != null && before.owner.equals(owner) && isObservable && !before.observers.isEmpty()
                    ? before
                    : new Target(now, datum, owner);
            target.hasAnswered = before != null && before.hasAnswered && (target == before || !before.isInherited);
            target.observers = isObservable
                    ? observers
                            .computeIfAbsent(datum.system(), _ -> new TreeMap<>())
                            .computeIfAbsent(
                                    owner,
                                    it -> observers(plan.view(), placed.get().spec(), it))
                    : List.of();
            targets.put(datum, target);
            if (target.observers.contains(self)) {
                observed.add(target);
            } else {
                target.misses = 0;
            }
        }
        suspects.removeIf(it -> targets.get(it.datum) != it || it.misses == 0);
    }

    /** The servers of the system come first, because they are on the network of its addresses. */
    private static List<ServerId> observers(View view, SystemSpec spec, ServerId owner) {
        return Stream.concat(spec.servers().stream(), view.serverStates().keySet().stream())
                .distinct()
                .filter(it -> !it.equals(owner) && view.isAvailable(it))
                .limit(MAX_OBSERVERS)
                .toList();
    }

    /** Time between two calls of {@link #nextPing}. */
    public Duration period() {
        return PERIOD.dividedBy(Math.max(1, Math.min(MAX_PINGS_PER_SECOND, observed.size())));
    }

    /** Returns the address to ping now; empty if this server observes none. */
    public Optional<DatumName> nextPing(Moment now) {
        if (observed.isEmpty()) {
            return Optional.empty();
        }
        isSuspectsTurn = !isSuspectsTurn && observed.size() > FEW_ADDRESSES;
        Stream<Target> urgent = isSuspectsTurn
                ? Stream.concat(
                        suspects.stream(),
                        reportedSilent(now).filter(it -> it.hasAnswered && it.observers.contains(self)))
                : Stream.of();
        Target target = urgent.filter(it -> !it.pingedAt.plus(PERIOD).isAfter(now))
                .min(Comparator.comparing(it -> it.pingedAt))
                .orElseGet(() -> {
                    next = (next + 1) % observed.size();
                    return observed.get(next);
                });
        target.pingedAt = now;
        return Optional.of(target.datum);
    }

    /** Takes the outcome of a ping that was sent at that moment. */
    public void pinged(Moment sentAt, DatumName datum, Outcome outcome) {
        Target target = targets.get(datum);
        if (target == null || !target.observers.contains(self)) {
            return;
        }
        target.isInherited &= outcome != Outcome.ANSWERED;
        target.hasAnswered = outcome == Outcome.ANSWERED || (target.hasAnswered && outcome != Outcome.UNSENT);
        if (outcome != Outcome.MISSED || !target.hasAnswered || sentAt.isBefore(target.countsFrom)) {
            target.misses = 0;
            suspects.remove(target);
        } else if (suspects.size() < MAX_SUSPECTS
                || suspects.contains(target)
                || reportedSilent(sentAt).anyMatch(target::equals)) {
            suspects.add(target);
            target.firstMissAt = target.misses++ == 0 ? sentAt : target.firstMissAt;
            target.lastMissAt = sentAt;
        }
    }

    /** Takes the report of another server. */
    public void received(Moment now, ServerId from, PingReport report) {
        Map<Long, Verdict> verdicts = new LinkedHashMap<>();
        report.results().forEach(it -> verdicts.put(it.target(), it.verdict()));
        reports.put(from, new Received(verdicts, now.plus(REPORT_RETENTION)));
        verdicts.forEach((digest, verdict) ->
                find(digest).filter(it -> it.observers.contains(self)).ifPresent(it -> inherit(it, verdict)));
    }

    private Optional<Target> find(long digest) {
        if (byDigest.isEmpty()) {
            targets.values().forEach(it -> byDigest.put(it.digest(), it));
        }
        return Optional.ofNullable(byDigest.get(digest));
    }

    private void inherit(Target target, Verdict ofOther) {
        if (ofOther == Verdict.SILENT && !target.hasAnswered) {
            target.hasAnswered = true;
            target.isInherited = true;
        } else if (ofOther == Verdict.ANSWERS && target.isInherited) {
            // The address answers the other observer again, and has never answered this server, which may just be
            // unable to ping it.
            target.hasAnswered = false;
            target.isInherited = false;
            target.misses = 0;
            suspects.remove(target);
        }
    }

    /**
     * Returns the owner of an address; empty if the address has never answered, so that its silence would not count.
     */
    public Optional<ServerId> ownerIfAnswered(DatumName datum) {
        return Optional.ofNullable(targets.get(datum))
                .filter(it -> it.hasAnswered)
                .map(it -> it.owner);
    }

    /** Returns the report to send to all servers now. There is none while all addresses answer. */
    public Optional<PingReport> takeReport(Moment now) {
        reports.values().removeIf(it -> it.until().isBefore(now));
        PingReport report = new PingReport(reportedSilent(now)
                .filter(it -> it.observers.contains(self))
                .limit(PingReport.MAX_RESULTS)
                .map(it -> new PingResult(it.digest(), it.verdict()))
                .collect(ImmutableList.toImmutableList()));
        if (report.equals(lastReport)
                && (report.results().isEmpty() || reportedAt.plus(PERIOD).isAfter(now))) {
            return Optional.empty();
        }
        lastReport = report;
        reportedAt = now;
        return Optional.of(report);
    }

    /** Addresses that some observer finds silent. */
    private Stream<Target> reportedSilent(Moment now) {
        Stream<Target> reported = reports.values().stream()
                .filter(it -> !it.until().isBefore(now))
                .flatMap(it -> Maps.filterValues(it.verdicts(), Verdict.SILENT::equals).keySet().stream())
                .flatMap(digest -> find(digest).stream());
        return Stream.concat(suspects.stream().filter(it -> it.verdict() == Verdict.SILENT), reported)
                .distinct();
    }

    /** Addresses that have answered before, and now answer none of their observers. */
    public List<Silence> silences(Moment now) {
        List<Silence> silences = new ArrayList<>();
        for (Target target : reportedSilent(now).toList()) {
            ImmutableList<ServerId> silent = target.observers.stream()
                    .filter(it -> verdict(now, target, it) == Verdict.SILENT)
                    .collect(ImmutableList.toImmutableList());
            if (!silent.isEmpty()
                    && target.observers.stream().noneMatch(it -> verdict(now, target, it) == Verdict.ANSWERS)) {
                silences.add(new Silence(target.datum, target.owner, silent));
            }
        }
        return silences;
    }

    /** An observer reports only on silent addresses, so without a report the address is assumed to answer it. */
    private Verdict verdict(Moment now, Target target, ServerId observer) {
        if (observer.equals(self)) {
            return target.verdict();
        }
        Received report = reports.get(observer);
        return report == null || report.until().isBefore(now)
                ? Verdict.ANSWERS
                : report.verdicts().getOrDefault(target.digest(), Verdict.ANSWERS);
    }
}
