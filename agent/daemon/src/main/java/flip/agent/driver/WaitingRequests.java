package flip.agent.driver;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs that wait until a driver is ready, in order. Thousands may wait, and the supervisor asks about them after each
 * new one, so its questions need no search.
 */
final class WaitingRequests {
    private final SequencedSet<DriverRequest> all = new LinkedHashSet<>();
    private final Map<Long, DriverRequest> byRun = new HashMap<>();
    private final Set<DriverRequest> downs = new HashSet<>();
    private final Set<DriverRequest> urgent = new HashSet<>();

    void addLast(DriverRequest request) {
        all.addLast(request);
        index(request);
    }

    void addFirst(DriverRequest request) {
        all.addFirst(request);
        index(request);
    }

    private void index(DriverRequest request) {
        request.run().ifPresent(run -> byRun.put(run.id(), request));
        if (request.isDown()) {
            downs.add(request);
        }
        if (request.isUrgent()) {
            urgent.add(request);
        }
    }

    /** Has no effect unless that run waits. */
    void makeUrgent(long run, Duration limit) {
        DriverRequest request = byRun.get(run);
        if (request != null) {
            request.makeUrgent(limit);
            urgent.add(request);
        }
    }

    DriverRequest removeFirst() {
        DriverRequest first = all.getFirst();
        remove(first);
        return first;
    }

    Optional<DriverRequest> removeRun(long run) {
        Optional<DriverRequest> request = Optional.ofNullable(byRun.get(run));
        request.ifPresent(this::remove);
        return request;
    }

    /** Removes the requests that match, and returns them in order. */
    List<DriverRequest> removeAll(Predicate<DriverRequest> which) {
        List<DriverRequest> removed = all.stream().filter(which).toList();
        removed.forEach(this::remove);
        return removed;
    }

    private void remove(DriverRequest request) {
        all.remove(request);
        request.run().ifPresent(run -> byRun.remove(run.id(), request));
        downs.remove(request);
        urgent.remove(request);
    }

    Stream<DriverRequest> stream() {
        return all.stream();
    }

    int size() {
        return all.size();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean isAnyDown() {
        return !downs.isEmpty();
    }

    boolean isAnyUrgent() {
        return !urgent.isEmpty();
    }
}
