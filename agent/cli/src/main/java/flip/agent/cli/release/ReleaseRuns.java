package flip.agent.cli.release;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Table;
import flip.agent.driver.DriverRegistry;
import flip.agent.driver.DriverTimeouts;
import flip.agent.helper.jobs.UnitSpec;
import flip.agent.helper.scripts.FormerHelper;
import flip.agent.os.Threads;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.agent.script.StartedScripts;
import flip.agent.unit.UnitNames;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ReleaseReason;
import flip.systems.reconciler.ScriptEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs {@code down} for data that an agent left. Each system limits how many run at a time. */
final class ReleaseRuns implements AutoCloseable {
    private final ScriptRunner runner;
    private final DriverRegistry drivers;
    private final ReleaseList list;
    private final StartedScripts started;
    private final FormerHelper helper;
    private final Path workingDirectory;
    private final AtomicLong runs = new AtomicLong();
    private final Table<String, Step, ExecutorService> executors = HashBasedTable.create();

    ReleaseRuns(ScriptRunner runner, DriverRegistry drivers, ReleaseList list) {
        this.runner = runner;
        this.drivers = drivers;
        this.list = list;

        Path dataDir = list.releaseTarget().dataDir();
        this.started = StartedScripts.in(dataDir);
        // systemd runs this right after the agent's end, and the next agent may never start. An operator who runs it
        // wants a new attempt.
        boolean isEndOfService = System.getenv("SERVICE_RESULT") != null;
        this.helper = isEndOfService ? FormerHelper.leftToRetry(dataDir) : FormerHelper.in(dataDir);
        this.workingDirectory = Files.isDirectory(dataDir) ? dataDir : Path.of("/");
    }

    /**
     * Starts all runs. The result has for each datum the reason why it was not released, or nothing.
     *
     * @param sinks takes the lines that the run of a datum prints
     */
    Map<String, CompletableFuture<Optional<String>>> start(Function<String, Consumer<String>> sinks) {
        Map<String, CompletableFuture<Optional<String>>> all = new LinkedHashMap<>();
        Multimaps.index(list.data(), ReleaseRuns::name)
                .asMap()
                .forEach((name, variants) -> all.put(name, releaseSteps(variants, sinks.apply(name))));
        return all;
    }

    @Override
    public void close() {
        executors.values().forEach(ExecutorService::shutdown);
    }

    private static String name(ConfiguredDatum configuredDatum) {
        return configuredDatum.spec().name() + " " + configuredDatum.datum().id();
    }

    private ExecutorService executor(SystemSpec system, Step step) {
        return executors
                .row(system.name())
                .computeIfAbsent(
                        step, _ -> Executors.newFixedThreadPool(system.parallel(), Threads.factory("flip-release")));
    }

    /** Releases the steps of a datum side by side, so that no address waits for a script. */
    private CompletableFuture<Optional<String>> releaseSteps(
            Collection<ConfiguredDatum> variants, Consumer<String> sink) {
        SystemSpec system = variants.iterator().next().spec();
        CompletableFuture<Optional<String>> failure = CompletableFuture.completedFuture(Optional.empty());
        for (Step step : Step.values()) {
            if (variants.stream().anyMatch(it -> it.spec().has(step))) {
                ExecutorService executor = executor(system, step);
                failure = failure.thenCombine(
                        outcomeInHelper(variants, step)
                                .thenApplyAsync(
                                        known -> known.isPresent()
                                                ? failure(known.get())
                                                : release(variants, step, sink),
                                        executor),
                        (first, second) -> first.or(() -> second));
            }
        }
        return failure;
    }

    /**
     * Waits for the {@code down} that the agent's script helper runs after the agent's end, if any. At the end of the
     * service, one that has failed is not repeated here, because the other servers should hear the next agent soon.
     */
    private CompletableFuture<Optional<RunOutcome>> outcomeInHelper(Collection<ConfiguredDatum> variants, Step step) {
        return step == Step.SCRIPTS
                ? helper.whenDoneWith(variants.iterator().next().name())
                : CompletableFuture.completedFuture(Optional.empty());
    }

    /** Releases a step in each way in which it may have been acquired. */
    private Optional<String> release(Collection<ConfiguredDatum> variants, Step step, Consumer<String> sink) {
        Optional<String> failure = Optional.empty();
        for (ConfiguredDatum datum : variants) {
            for (ResourceAgent tool : datum.spec().steps()) {
                if (tool.step() == step) {
                    Optional<String> reason = tool instanceof ResourceAgent.Driver driver
                            ? release(datum, driver)
                            : failure(runner.run(run(datum, tool), sink).join());
                    failure = failure.or(() -> reason);
                }
            }
        }
        if (step == Step.SCRIPTS && failure.isEmpty()) {
            started.remove(variants.iterator().next().name());
        }
        return failure;
    }

    /** Has a driver release the datum. The driver is started for that, and ends on close. */
    private Optional<String> release(ConfiguredDatum configuredDatum, ResourceAgent.Driver driver) {
        SystemSpec system = configuredDatum.spec();
        CompletableFuture<Optional<String>> failure = new CompletableFuture<>();
        // The timeout is for the release. The start of a JVM alone may take longer.
        Duration limit = system.timeout().plus(DriverTimeouts.DEFAULT.hello());
        drivers.run(
                new Run(
                        runs.incrementAndGet(),
                        system.name(),
                        configuredDatum.datum().id(),
                        Verb.DOWN,
                        driver,
                        driver.step() == Step.JOB
                                ? jobRequest(configuredDatum)
                                : configuredDatum.datum().configJson(),
                        ImmutableSortedMap.of(),
                        limit,
                        limit,
                        system.supervision()),
                runOutcome -> failure.complete(failure(runOutcome)),
                lost -> {}); // This driver acquires nothing that it could lose.
        return failure.join();
    }

    /** Names the unit to stop, unless only the cluster, and never this server's own file, has asked for it. */
    private String jobRequest(ConfiguredDatum configuredDatum) {
        SystemSpec system = configuredDatum.spec();
        ReleaseTarget target = list.releaseTarget();
        return system.unit()
                .filter(unit -> ProgramAllowlist.isUnitNoted(target.dataDir(), unit)
                        || target.clusterSpec().stream()
                                .flatMap(ProgramAllowlist::programsIn)
                                .anyMatch(Program.ofUnit(unit)::equals))
                .map(unit -> UnitNames.instantiate(unit, configuredDatum.datum().id()))
                .map(unit -> new UnitSpec(unit, system.writtenGuard(), system.retries(), system.timeout()).toJson())
                .orElse("{}");
    }

    private static Optional<String> failure(RunOutcome runOutcome) {
        if (runOutcome instanceof RunOutcome.Failed failed) {
            return Optional.of(failed.reason());
        }
        return runOutcome instanceof RunOutcome.NotStarted missing ? Optional.of(missing.reason()) : Optional.empty();
    }

    private ScriptRun run(ConfiguredDatum configuredDatum, ResourceAgent scripts) {
        SystemSpec system = configuredDatum.spec();
        Datum datum = configuredDatum.datum();
        // As in a start sweep, the owners are not known.
        Map<String, String> environment = new TreeMap<>(ScriptEnvironment.of(
                Verb.DOWN.word(),
                list.releaseTarget().self(),
                system.name(),
                datum,
                list.epoch(),
                List.of(),
                List.of()));
        environment.put(ScriptEnvironment.REASON, ReleaseReason.CLEANUP.word());
        return new ScriptRun(
                runs.incrementAndGet(),
                scripts.name(Verb.DOWN),
                List.of(datum.id(), datum.configJson()),
                environment,
                workingDirectory,
                system.timeout(scripts.step()),
                true,
                ScriptRun.NO_LEASE,
                system.supervision().execution().user());
    }
}
