package flip.lab.faults;

import flip.lab.e2e.ClientConvergence;
import flip.lab.e2e.ClientResponses;
import flip.lab.e2e.Timeline;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Results of one run. The worst address counts. */
record RunMetrics(Map<Metric, Double> values) {
    /**
     * Computes the results from everything that was seen.
     *
     * @param testbed the testbed
     * @param noticed shortest silence of the client that counts
     * @param began beginning of the fault
     * @param ended end of the fault
     * @param calm moment when all was calm again
     */
    static RunMetrics of(Testbed testbed, Duration noticed, long began, long ended, long calm) {
        Timeline timeline = testbed.timeline();
        ClientResponses answers = testbed.answers();
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        values.put(Metric.OUTAGE, worst(testbed, address -> answers.silence(address, began, calm, noticed)));
        values.put(Metric.PLUMBED, worst(testbed, address -> timeline.onSeveral(address, began, calm)));
        values.put(Metric.ANSWERING, worst(testbed, address -> testbed.serving().onSeveral(address, began, calm)));
        values.put(
                Metric.RIGHT,
                worst(
                        testbed,
                        address -> ClientConvergence.after(
                                address, ended, answers.between(address, ended, calm), timeline)));
        long last = timeline.since(ended).stream()
                .filter(change -> testbed.home().containsKey(change.address()))
                .mapToLong(Timeline.Change::at)
                .max()
                .orElse(ended);
        values.put(Metric.SETTLED, (last - ended) / 1e6);
        values.put(Metric.MOVES, (double) moves(testbed.home(), timeline.since(began)));
        givenUp(testbed, began).ifPresent(value -> values.put(Metric.GIVEN_UP, value));
        replaced(testbed, began, calm).ifPresent(value -> values.put(Metric.REPLACED, value));
        return new RunMetrics(values);
    }

    /** Whether this run alone breaks a requirement for the worst run. */
    boolean breaks(Requirement requirement) {
        return requirement.of() == Requirement.Of.WORST
                && values.containsKey(requirement.measure())
                && values.get(requirement.measure()) > requirement.limit();
    }

    private static double worst(Testbed testbed, Function<String, Duration> of) {
        return testbed.addresses().stream()
                        .map(of)
                        .mapToLong(Duration::toNanos)
                        .max()
                        .orElseThrow()
                / 1e6;
    }

    /** Number of moves of these addresses to another server than the last one. */
    static int moves(Map<String, String> home, List<Timeline.Change> changes) {
        Map<String, String> last = new TreeMap<>(home);
        int moves = 0;
        for (Timeline.Change change : changes) {
            if (change.present()
                    && last.containsKey(change.address())
                    && !change.host().equals(last.put(change.address(), change.host()))) {
                moves++;
            }
        }
        return moves;
    }

    /** Time until other hosts had answered for all addresses that others had to take over; empty if some were not. */
    private static Optional<Double> replaced(Testbed testbed, long began, long calm) {
        List<String> former = testbed.replaced();
        List<Optional<Long>> first = testbed.homeAddresses(former).stream()
                .map(address -> testbed.answers().between(address, began, calm).stream()
                        .filter(answer -> !former.contains(answer.host()))
                        .map(ClientResponses.Answer::at)
                        .min(Long::compare))
                .toList();
        return first.stream().allMatch(Optional::isPresent)
                ? first.stream().flatMap(Optional::stream).max(Long::compare).map(at -> (at - began) / 1e6)
                : Optional.empty();
    }

    /** Time until all addresses of the owner had left it; empty if some did not. */
    private static Optional<Double> givenUp(Testbed testbed, long began) {
        String owner = testbed.owner().name();
        Predicate<Timeline.Change> isLoss =
                change -> !change.present() && change.host().equals(owner);
        Map<String, Long> lost = testbed.timeline().since(began).stream()
                .filter(isLoss)
                .collect(Collectors.toMap(Timeline.Change::address, Timeline.Change::at, Math::min));
        Collection<String> owned = testbed.homeAddresses(List.of(owner));
        return lost.keySet().containsAll(owned)
                ? owned.stream().map(lost::get).max(Long::compare).map(at -> (at - began) / 1e6)
                : Optional.empty();
    }
}
