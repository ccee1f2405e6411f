package flip.agent.control.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.MultimapBuilder;
import flip.agent.api.Timeline;
import flip.agent.api.Timeline.State;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.ServiceFaults;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.GroupStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers what the status has said about each address and job, for the timelines of the web UI. Failovers and events
 * are not enough to draw those, because some outages leave neither, and neither tells which jobs were disabled.
 *
 * <p>The past is kept in memory only, so it begins when the agent starts. This class is thread-safe.
 */
public final class TimelineRecorder {
    /** How often {@link #record} should be called. */
    public static final Duration SAMPLE_PERIOD = Duration.ofSeconds(1);

    /** Most periods that are kept of one datum, so that flapping cannot fill the heap. */
    static final int MAX_PERIODS = 200;

    private record Period(Instant since, State state, Optional<ServerId> holder) {}

    private record SystemPast(String system, ImmutableList<Period> periods) {}

    /**
     * All that a sample depends on while no server is suspected. An idle node repeats the same objects, so comparing
     * them visits no datum.
     */
    private record Inputs(
            Map<String, NodeStatus.SystemStatus> systems,
            ClusterSpec document,
            View view,
            List<Optional<ServerConditions>> unagreed,
            List<AddressPings.Silence> silences) {}

    private Optional<Inputs> sampled = Optional.empty();
    private Map<DatumName, ImmutableList<Period>> pasts = Map.of();
    private Instant sampledAt = Instant.EPOCH;

    /** The last answer, which is kept until a past changes, because making it visits each period of each datum. */
    private Optional<List<Timeline>> described = Optional.empty();

    /** Adds the status of this time, and forgets the data that are no longer configured. */
    public synchronized void record(
            Instant time, NodeStatus status, ClusterSpec document, List<AddressPings.Silence> silences) {
        // If two samples are further apart than this, the agent has stalled, and anything may have happened meanwhile.
        boolean hasStalled = time.isAfter(sampledAt
                .plus(SAMPLE_PERIOD)
                .plus(document.configuration().timing().pingTimeout()));
        Collection<NodeStatus.ServerStatus> servers = status.servers().values();
        Optional<Inputs> inputs = Optional.of(new Inputs(
                        status.systems(),
                        document,
                        status.view(),
                        servers.stream().map(NodeStatus.ServerStatus::unagreed).toList(),
                        silences))
                .filter(_ ->
                        servers.stream().noneMatch(it -> it.suspected() && it.state() == NodeStatus.AgreedState.UP));
        if (hasStalled || inputs.isEmpty() || !inputs.equals(sampled)) {
            extendPasts(time, status, document, silences, hasStalled);
        }
        sampled = inputs;
        sampledAt = time;
    }

    private void extendPasts(
            Instant time,
            NodeStatus status,
            ClusterSpec document,
            List<AddressPings.Silence> silences,
            boolean hasStalled) {
        ServiceFaults faults = new ServiceFaults(status, document.revision().isPaused(), silences);
        Map<DatumName, ImmutableList<Period>> next = new LinkedHashMap<>();
        // Thousands of data change together, and then share one list.
        Map<ImmutableList<Period>, ImmutableList<Period>> shared = new HashMap<>();
        for (SystemSpec spec : document.systems().values()) {
            NodeStatus.SystemStatus system = status.systems().get(spec.name());
            for (DataGroup group : spec.groups()) {
                GroupStatus seen = system == null ? null : system.groups().get(group.name());
                for (Datum datum : group.data()) {
                    DatumName name = new DatumName(spec.name(), datum.id());
                    Period present = seen == null
                            ? unknownSince(time)
                            : new Period(
                                    time,
                                    state(group, seen, faults.find(name, seen).isPresent()),
                                    seen.holders().stream().findFirst());
                    ImmutableList<Period> past = pasts.getOrDefault(name, ImmutableList.of());
                    ImmutableList<Period> longer = append(withBlindTime(past, time, status, hasStalled), present);
                    next.put(name, longer.equals(past) ? past : shared.computeIfAbsent(longer, it -> it));
                }
            }
        }
        if (!next.equals(pasts)) { // This is quick, because a past that has not changed is the same object.
            described = Optional.empty();
        }
        pasts = next;
    }

    /** Returns the past of all data. */
    public synchronized List<Timeline> timelines() {
        described = described.or(() -> Optional.of(describePasts()));
        return described.orElseThrow();
    }

    private List<Timeline> describePasts() {
        ListMultimap<SystemPast, String> data =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        pasts.forEach((name, periods) -> data.put(new SystemPast(name.system(), periods), name.datum()));
        return data.keySet().stream()
                .map(it -> new Timeline(
                        it.system(),
                        List.copyOf(data.get(it)),
                        List.copyOf(Lists.transform(it.periods(), TimelineRecorder::describe))))
                .toList();
    }

    private static State state(DataGroup group, GroupStatus seen, boolean hasFault) {
        if (!seen.holders().isEmpty()) {
            return hasFault ? State.UNSERVED : State.HELD;
        }
        if (group.isDisabled()) {
            return State.DISABLED;
        }
        return seen.outage() == NodeStatus.Outage.CERTAIN ? State.NO_OWNER : State.UNKNOWN;
    }

    /**
     * Marks the time that the samples cannot vouch for. A holder that has crashed still counts as the holder until it
     * is suspected, so its period ends when it was last heard.
     */
    private ImmutableList<Period> withBlindTime(
            ImmutableList<Period> past, Instant time, NodeStatus status, boolean hasStalled) {
        if (past.isEmpty()) {
            return past;
        }
        if (hasStalled) {
            return append(past, unknownSince(sampledAt));
        }
        return past.getLast()
                .holder()
                .filter(it -> !it.equals(status.self()))
                .map(it -> status.servers().get(it))
                .filter(it -> it.suspected() || it.state() == NodeStatus.AgreedState.DOWN)
                .map(it -> append(past, unknownSince(time.minus(it.silent()))))
                .orElse(past);
    }

    private static Period unknownSince(Instant time) {
        return new Period(time, State.UNKNOWN, Optional.empty());
    }

    /** Adds a period if it differs from the last. It replaces those that began later, as after a step of the clock. */
    private static ImmutableList<Period> append(ImmutableList<Period> past, Period next) {
        if (!past.isEmpty()
                && past.getLast().state() == next.state()
                && past.getLast().holder().equals(next.holder())) {
            return past;
        }
        List<Period> earlier =
                past.stream().filter(it -> it.since().isBefore(next.since())).toList();
        return ImmutableList.<Period>builder()
                .addAll(earlier.subList(Math.max(0, earlier.size() + 1 - MAX_PERIODS), earlier.size()))
                .add(next)
                .build();
    }

    private static Timeline.Period describe(Period period) {
        return new Timeline.Period(
                period.since().truncatedTo(ChronoUnit.MILLIS).toString(),
                period.state(),
                period.holder().map(ServerId::value).orElse(""));
    }
}
