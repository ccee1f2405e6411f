package flip.lab.run;

import flip.lab.check.Availability;
import flip.lab.sim.Fault;
import flip.lab.sim.Report;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Sums of many runs, in words. */
public final class Totals {
    private Totals() {}

    /** Returns the totals of a campaign that took so many milliseconds of real time, in several lines. */
    public static String words(List<Report> reports, long realMillis) {
        long seconds = reports.stream().mapToLong(it -> it.elapsed().toMillis()).sum() / 1000;
        long steps = reports.stream().mapToLong(Report::steps).sum();
        long messages = reports.stream().mapToLong(Report::messages).sum();
        long views = reports.stream().mapToLong(Report::views).sum();
        long scripts = reports.stream().mapToLong(Report::scripts).sum();
        long leaders = reports.stream().mapToLong(Report::leaders).sum();
        long checks = reports.stream().mapToLong(Report::checks).sum();

        EnumMap<Fault, Long> faults = new EnumMap<>(Fault.class);
        reports.forEach(it -> it.counts().forEach((key, n) -> faults.merge(key, n, Long::sum)));
        long violations =
                reports.stream().filter(it -> it.violation().isPresent()).count();
        return String.format(
                Locale.ROOT,
                "%d seeds, %d simulated s in %.1f s: %d steps (%d a second), %d messages, %d views,"
                        + " %d scripts, %d leaders, %d checks%n"
                        + "%s%n"
                        + "faults: %s%n%d violations",
                reports.size(),
                seconds,
                realMillis / 1000.0,
                steps,
                steps * 1000 / Math.max(1, realMillis),
                messages,
                views,
                scripts,
                leaders,
                checks,
                outages(reports),
                faults,
                violations);
    }

    /** The figures of I21, with a line for each excuse. */
    static String outages(List<Report> reports) {
        Optional<Report> slowest = reports.stream()
                .max(Comparator.comparingDouble(it -> it.availability().boundUsed()));
        Availability.Summary availability = reports.stream()
                .map(Report::availability)
                .reduce(Availability.Summary.EMPTY, Availability.Summary::plus);
        StringBuilder words = new StringBuilder(String.format(
                Locale.ROOT,
                "%.0f %% of the time with a quorum was judged. The longest outage took %.1f s%nthe worst one without an excuse took %.0f %% of its bound (seed %d)",
                100 * availability.judgedShare(),
                availability.longestOutage().toMillis() / 1000.0,
                100 * availability.boundUsed(),
                slowest.map(Report::seed).orElse(0L)));
        availability
                .excused()
                .forEachEntry((it, count) -> words.append(
                        "%noutages of a group or path with %s: %d. %s".formatted(it.label(), count, it.situation())));
        return words.toString();
    }
}
