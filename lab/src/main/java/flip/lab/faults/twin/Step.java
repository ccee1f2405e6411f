package flip.lab.faults.twin;

import com.google.common.base.Joiner;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A trial: a healthy pair gets one or two faults, which are listed in the order of their starts. */
record Step(Layout layout, ThirdVote thirdVote, List<Fault> faults) {
    /** Latest start of a second fault, in tenths of a second. Both programs have dealt with the first one by then. */
    private static final int MAX_START_TENTHS = 60;

    /** Steps in a row with the same files, which can so share their hosts. */
    private static final int STEPS_PER_LAYOUT = 7;

    Step {
        faults = List.copyOf(faults);
    }

    /** Draws a step. Its files and faults follow from the seed and its number alone. */
    static Step random(long seed, int number, ThirdVote thirdVote) {
        SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong() + number);
        Layout layout = List.of(Layout.values()).get((number - 1) / STEPS_PER_LAYOUT % Layout.values().length);
        Fault first = Fault.random(random, Duration.ZERO);
        if (random.nextBoolean()) {
            return new Step(layout, thirdVote, List.of(first));
        }
        Duration start = Duration.ofMillis(100L * random.nextInt(MAX_START_TENTHS + 1));
        Fault second;
        do {
            second = Fault.random(random, start);
        } while (second.conflictsWith(first));
        return new Step(layout, thirdVote, List.of(first, second));
    }

    /** Returns the faults of these kinds. */
    Stream<Fault> faults(Fault.Kind... kinds) {
        return faults.stream().filter(fault -> fault.is(kinds));
    }

    /** Returns the servers that faults of these kinds hit. */
    Set<String> servers(Fault.Kind... kinds) {
        return Set.copyOf(faults(kinds).map(Fault::server).toList());
    }

    boolean has(Fault.Kind... kinds) {
        return faults(kinds).findAny().isPresent();
    }

    @Override
    public String toString() {
        return layout + ", " + thirdVote + ": " + Joiner.on("; ").join(faults);
    }
}
