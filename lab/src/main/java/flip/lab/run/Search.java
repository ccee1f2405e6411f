package flip.lab.run;

import flip.lab.sim.Report;
import flip.lab.sim.Seed;
import flip.lab.sim.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs seed after seed, one at a time on each processor core. */
public final class Search {
    private Search() {}

    /**
     * Runs seeds from the first one on, until enough seconds were simulated, or there is a violation.
     *
     * @param first first seed
     * @param seconds simulated seconds
     * @param swarm family of the seeds
     * @param goesOn whether to go on after a violation
     * @param each receiver of the reports, one at a time
     */
    public static List<Report> run(long first, long seconds, Swarm swarm, boolean goesOn, Consumer<Report> each)
            throws InterruptedException {
        long[] left = {seconds * 1000};
        return run(first, swarm, report -> {
            each.accept(report);
            left[0] -= report.elapsed().toMillis();
            return left[0] > 0 && (goesOn || report.violation().isEmpty());
        });
    }

    /**
     * Runs seeds from the first one on.
     *
     * @param first first seed
     * @param swarm family of the seeds
     * @param goesOn receiver of the reports, one at a time; it decides whether to go on
     */
    static List<Report> run(long first, Swarm swarm, Predicate<Report> goesOn) throws InterruptedException {
        int threads = Runtime.getRuntime().availableProcessors();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        AtomicLong next = new AtomicLong(first);
        AtomicBoolean over = new AtomicBoolean();
        List<Report> reports = new ArrayList<>();
        try {
            List<Future<?>> workers = new ArrayList<>();
            for (int at = 0; at < threads; at++) {
                workers.add(pool.submit(() -> {
                    while (!over.get()) {
                        Report report = Seed.run(next.getAndIncrement(), swarm);
                        synchronized (reports) {
                            reports.add(report);
                            if (!goesOn.test(report)) {
                                over.set(true);
                            }
                        }
                    }
                }));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("the simulator itself failed", e.getCause());
        } finally {
            pool.shutdownNow();
        }
        return List.copyOf(reports);
    }
}
