package flip.lab.faults;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Injection of a fault.
 *
 * @param begin begins the fault, at one moment
 * @param last waits until the fault is to end
 * @param end ends the fault. From then on everything is as before, or will be when the started programs are there
 */
record Injection(Consumer<Testbed> begin, Consumer<Testbed> last, Consumer<Testbed> end) {
    /** Fault that lasts until others have the addresses of the owner. */
    static Injection untilReplaced(Consumer<Testbed> begin, Consumer<Testbed> end) {
        return new Injection(begin, testbed -> testbed.passUntilReplaced(List.of(testbed.owner())), end);
    }

    /** Fault after which nothing should move. It lasts three times as long as a takeover would need. */
    static Injection ofNoConsequence(Consumer<Testbed> begin, Consumer<Testbed> end) {
        return new Injection(begin, testbed -> testbed.passDetections(3), end);
    }

    static Injection lasting(Duration length, Consumer<Testbed> begin, Consumer<Testbed> end) {
        return new Injection(begin, testbed -> testbed.pass(length), end);
    }

    /** The same fault, with further steps before its beginning and after its end. */
    Injection with(Consumer<Testbed> before, Consumer<Testbed> after) {
        return new Injection(before.andThen(begin), last, end.andThen(after));
    }
}
