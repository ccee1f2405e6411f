package flip.lab.faults;

import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.measure.Keepalived;
import flip.lab.measure.Page;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Command {@code bin/faults}: measures cell by cell, and writes each to the page at once. */
public final class Matrix {
    private final MatrixOptions options;
    private final PrintStream out;
    private final PrintStream progress;
    private final long seed;
    private final Summary summary = new Summary();
    private final List<String> violations = new ArrayList<>();

    private Matrix(MatrixOptions options, PrintStream out, PrintStream progress) {
        this.options = options;
        this.out = out;
        this.progress = progress;
        this.seed = options.seed().orElseGet(System::nanoTime);
    }

    public static void main(String[] words) {
        System.exit(run(words, System.out, System.err));
    }

    private static int run(String[] words, PrintStream out, PrintStream progress) {
        MatrixOptions options;
        try {
            options = MatrixOptions.read(words);
        } catch (ParameterException e) {
            progress.println(e.getMessage());
            e.getCommandLine().usage(progress);
            return 2;
        }
        if (options.help()) {
            CommandLine.usage(options, out);
            return 0;
        }
        Matrix matrix = new Matrix(options, out, progress);
        if (options.list()) {
            matrix.list();
            return 0;
        }
        Optional<String> whyNot = Hosts.whyNot();
        if (whyNot.isPresent()) {
            progress.println("cannot measure here: " + whyNot.get());
            return 2;
        }
        return matrix.measureAll();
    }

    private List<FaultScenario> scenarios() {
        return FaultScenarios.all(options.scale()).stream()
                .filter(options::wants)
                .toList();
    }

    private void list() {
        Duration all = Duration.ZERO;
        for (FaultScenario scenario : scenarios()) {
            int runs = options.runsOf(scenario);
            Duration length = scenario.estimate(options.setups(), runs);
            all = all.plus(length.dividedBy(atATime(scenario)));
            out.printf(
                    "%-34s %3d runs of %d setups, about %s%n",
                    scenario.name(),
                    runs * scenario.variants(),
                    scenario.setups().stream()
                            .filter(options.setups()::contains)
                            .count(),
                    minutes(length));
        }
        out.println("all: about " + minutes(all));
    }

    /** Number of cells that are measured at the same time as that one, including it. */
    private int atATime(FaultScenario scenario) {
        return scenario.alone() ? 1 : options.atATime();
    }

    private static String minutes(Duration length) {
        long minutes = Math.max(1, (length.toSeconds() + 30) / 60);
        return minutes < 60 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }

    private int measureAll() {
        progress.println("phases of the faults grow from seed " + seed);
        List<FaultScenario> all = FaultScenarios.all(options.scale());
        Page page = new Page(
                options.out(),
                Introduction.TEXT,
                all.stream().map(FaultScenario::name).toList());
        Set<Setup> setups = setups();
        List<FaultScenario> wanted =
                scenarios().stream().filter(this::isToMeasure).toList();
        measure(wanted, setups, page);
        if (options.summary()) {
            writeSummary();
        }
        out.println(wanted.size() + " cells, " + violations.size() + " violations");
        violations.forEach(each -> out.println("- " + each));
        return violations.isEmpty() ? 0 : 1;
    }

    private void writeSummary() {
        String text = summary.markdown(
                LocalDate.now(ZoneId.systemDefault()), Runtime.getRuntime().availableProcessors(), violations);
        try {
            Files.writeString(Repository.root().resolve("docs/internals/faults.md"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isToMeasure(FaultScenario scenario) {
        if (options.resume() && isOnPage(scenario)) {
            progress.println(scenario.name() + " is on the page");
            return false;
        }
        return isPossible(scenario);
    }

    private void measure(List<FaultScenario> scenarios, Set<Setup> setups, Page page) {
        scenarios.stream().filter(FaultScenario::alone).forEach(scenario -> measure(scenario, setups, page));
        measureBesideEachOther(
                scenarios.stream().filter(scenario -> !scenario.alone()).toList(), setups, page);
    }

    private void measureBesideEachOther(List<FaultScenario> scenarios, Set<Setup> setups, Page page) {
        ExecutorService workers = Executors.newFixedThreadPool(options.atATime());
        try {
            List<Future<?>> all = new ArrayList<>();
            scenarios.forEach(scenario -> all.add(workers.submit(() -> measure(scenario, setups, page))));
            for (Future<?> each : all) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            workers.shutdownNow();
        }
    }

    private boolean isPossible(FaultScenario scenario) {
        Optional<String> whyNot = scenario.preparation().whyNot();
        whyNot.ifPresent(why -> violations.add(scenario.name() + " is left out: " + why));
        return whyNot.isEmpty();
    }

    private boolean isOnPage(FaultScenario scenario) {
        try {
            return Files.exists(options.out())
                    && Files.readAllLines(options.out()).contains("## " + scenario.name());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Set<Setup> setups() {
        EnumSet<Setup> setups = EnumSet.copyOf(options.setups());
        Optional<String> whyNot = Keepalived.whyNot();
        if (setups.contains(Setup.KEEPALIVED) && whyNot.isPresent()) {
            violations.add("keepalived is left out: " + whyNot.get());
            setups.remove(Setup.KEEPALIVED);
        }
        return setups;
    }

    private void measure(FaultScenario scenario, Set<Setup> setups, Page page) {
        ScenarioSection section = new ScenarioRunner(
                        scenario, setups, seed, Repository.root().resolve("lab/target/faults"), progress)
                .measure(options.runsOf(scenario));
        write(scenario, section, page);
    }

    /** Writes a section to the page, one at a time. */
    private synchronized void write(FaultScenario scenario, ScenarioSection section, Page page) {
        section.violations().forEach(each -> violations.add(scenario.name() + ": " + each));
        if (section.isEmpty()) {
            progress.println("nothing was measured of " + scenario.name());
            return;
        }
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        String text = section.markdown(today, Runtime.getRuntime().availableProcessors(), atATime(scenario));
        page.replace(scenario.name(), text);
        summary.add(scenario, section);
        out.println("## " + scenario.name() + "\n\n" + text);
    }
}
