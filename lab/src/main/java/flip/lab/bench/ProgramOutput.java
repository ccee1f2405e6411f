package flip.lab.bench;

import flip.lab.e2e.Daemon;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Waits for what programs print. */
final class ProgramOutput {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MIN_POLL_PERIOD = Duration.ofNanos(500_000);

    /** A long wait polls less often. It overshoots by at most this share of its length. */
    private static final double PRECISION = 0.005;

    private ProgramOutput() {}

    static int count(List<Daemon> programs, Pattern line) {
        return programs.stream().mapToInt(program -> program.lines(line).size()).sum();
    }

    /** Waits until the programs together have printed so many such lines. */
    static void awaitLines(List<Daemon> programs, Pattern line, int count) {
        await(programs, count + " times " + line, () -> count(programs, line) >= count);
    }

    /** Waits for a condition. After a timeout, it throws with the output of the programs. */
    static void await(List<Daemon> programs, String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waited = System.nanoTime() - start;
            if (waited > TIMEOUT.toNanos()) {
                throw new IllegalStateException("timeout while waiting for "
                        + what
                        + ": "
                        + programs.stream()
                                .map(each -> each.lines().stream().distinct().toList())
                                .toList());
            }
            LockSupport.parkNanos(Math.max(MIN_POLL_PERIOD.toNanos(), (long) (waited * PRECISION)));
        }
    }
}
