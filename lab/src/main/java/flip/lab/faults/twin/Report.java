package flip.lab.faults.twin;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import flip.lab.check.KnownOutage;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Prints each step with its findings, and the totals of a run. */
final class Report {
    private final PrintWriter out;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final Multiset<KnownOutage> excused = EnumMultiset.create(KnownOutage.class);
    private final Set<String> failedCommands = new LinkedHashSet<>();

    Report(PrintWriter out) {
        this.out = out;
    }

    /** Judges and prints a step. The command repeats it, and the folder has its logs. */
    void add(Outcome outcome, String command, Path folder) {
        outcomes.add(outcome);
        printStep("keepalived", outcome.keepalived());
        printStep("flip", outcome.flip());
        List<Finding> findings = Judge.findings(outcome);
        Set<KnownOutage> causes = EnumSet.noneOf(KnownOutage.class);
        for (Finding finding : findings) {
            Excuse excuse = Excuse.of(outcome, finding);
            if (excuse.isComplete()) {
                causes.addAll(excuse.causes());
            } else {
                failedCommands.add(command);
            }
            String names = String.join(", ", Lists.transform(excuse.causes(), KnownOutage::label));
            out.println("  finding: " + finding + ": " + (excuse.isComplete() ? "excused as " + names : "NOT KNOWN"));
        }
        excused.addAll(causes);
        if (!findings.isEmpty()) {
            causes.forEach(it -> out.println("  " + it + ": " + it.reason()));
            out.println("  the lab repaired its faults at " + Times.seconds(outcome.repairedAt()));
            printRepeat(command, folder);
        }
    }

    /** Prints a step that could not be run to its end. It fails the run. */
    void addBroken(Exception cause, String command, Path folder) {
        failedCommands.add(command);
        out.print("  the step broke off: ");
        cause.printStackTrace(out);
        printRepeat(command, folder);
    }

    /** Prints the totals, and returns whether each step ran and each finding is known. */
    boolean finish() {
        out.println("steps judged: " + outcomes.size());
        out.println(sums("keepalived", Lists.transform(outcomes, Outcome::keepalived)));
        out.println(sums("flip", Lists.transform(outcomes, Outcome::flip)));
        excused.forEachEntry(
                (it, steps) -> out.println("steps with " + it.label() + ": " + steps + ". " + it.situation()));
        out.println("steps failed: " + failedCommands.size());
        failedCommands.forEach(command -> out.println("  " + command));
        return failedCommands.isEmpty();
    }

    private void printStep(String program, Observation seen) {
        List<String> scripts =
                Lists.transform(seen.scripts(), it -> it.server() + " " + it.instance() + " " + it.state());
        out.println(sums(program, List.of(seen)) + (scripts.isEmpty() ? "" : ": " + String.join(", ", scripts)));
    }

    private void printRepeat(String command, Path folder) {
        out.println("  repeat: " + command);
        out.println("  logs: " + folder);
    }

    private static String sums(String program, List<Observation> all) {
        return "  %-10s  no answer %6s, two owners %6s, lost connections %s, scripts %s"
                .formatted(
                        program,
                        seconds(all.stream().map(Observation::unanswered)),
                        seconds(all.stream().map(Observation::twoOwners)),
                        all.stream().mapToInt(it -> it.lostConnections().size()).sum(),
                        all.stream().mapToInt(it -> it.scripts().size()).sum());
    }

    /** Sums up the steps. A time that hit two addresses counts once. */
    private static String seconds(Stream<Map<String, ImmutableRangeSet<Duration>>> steps) {
        return Times.seconds(
                steps.map(it -> Times.total(Times.union(it.values()))).reduce(Duration.ZERO, Duration::plus));
    }
}
