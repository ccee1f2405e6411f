package flip.agent.runtime;

import flip.agent.api.Problem;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.os.Threads;
import flip.agent.unit.Systemctl;
import flip.agent.unit.UnitGate;
import flip.agent.unit.UnitInspector;
import flip.agent.unit.UnitNames;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the units of this server's systems, whether it holds them or not. It closes their {@link UnitGate}s,
 * tells the node of a copy that flip has not started, and reports the faults of {@link UnitRequirements}. All of that
 * waits for systemd, so it runs on a thread of its own.
 */
final class UnitAdapter implements NodeAdapter {
    /** Time between two looks at a copy that flip has not started. */
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(1);

    /** Time between two inspections, because a package update can change a unit at any time. */
    private static final Duration INSPECTION_PERIOD = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(UnitAdapter.class);

    private final ServerId self;
    private final ProgramRunner programs;
    private final Consumer<Event> node;
    private final ScheduledThreadPoolExecutor thread = Threads.scheduler("flip-units");
    private volatile List<SystemSpec> systems;
    private volatile List<Problem> problems = List.of();
    private boolean isScanning;

    // Only the thread uses the fields below.
    private final Set<String> gated = new HashSet<>();
    private List<SystemSpec> inspected = List.of();
    private List<SystemSpec> usable = List.of();
    private List<Problem> faults = List.of();

    /** What went wrong in the last scan. A failure that lasts is logged only once. */
    private Set<String> failures = Set.of();

    private long inspectAtNanos = System.nanoTime();

    UnitAdapter(Settings settings, ProgramRunner programs, Consumer<Event> node) {
        this.self = settings.self();
        this.systems = UnitRequirements.systems(settings.clusterSpec(), self);
        this.programs = programs;
        this.node = node;
    }

    @Override
    public void use(ClusterSpec inForce) {
        systems = UnitRequirements.systems(inForce, self);
        start();
    }

    @Override
    public void start() {
        if (!isScanning && !systems.isEmpty()) {
            isScanning = true;
            var _ = thread.scheduleWithFixedDelay(this::scan, 0, SCAN_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void stop() {
        isScanning = true; // No later configuration may start the thread again.
        thread.shutdownNow();
    }

    /** Any thread may call this. */
    List<Problem> problems() {
        return problems;
    }

    private void scan() {
        List<SystemSpec> current = systems;
        if (!current.equals(inspected) || System.nanoTime() - inspectAtNanos >= 0) {
            inspect(current);
        }
        List<Problem> unclosed = new ArrayList<>();
        Set<String> configured = new HashSet<>();
        for (SystemSpec system : usable) {
            configured.addAll(UnitRequirements.units(system));
            closeGates(system).ifPresent(it -> unclosed.add(unsafe(system, it)));
        }
        problems = Stream.concat(faults.stream(), unclosed.stream()).distinct().toList();
        gated.addAll(configured);
        Set<String> failed = new HashSet<>(removeGatesExcept(configured));
        unclosed.forEach(it -> failed.add(it.message()));
        // The agent's stop interrupts a call of systemctl, which is no fault.
        if (!thread.isShutdown()) {
            failed.stream().filter(it -> !failures.contains(it)).forEach(it -> log.warn("{}", it));
        }
        failures = failed;
    }

    /** Gives the units that are no longer configured back to the administrator, and returns the failures. */
    private List<String> removeGatesExcept(Set<String> configured) {
        List<String> failed = new ArrayList<>();
        for (String unit : List.copyOf(gated)) {
            try {
                if (!configured.contains(unit) && new UnitGate(unit).remove()) {
                    gated.remove(unit);
                }
            } catch (IOException e) {
                failed.add("flip no longer manages " + unit + ", but cannot let systemd start it again: " + e);
            }
        }
        return failed;
    }

    private void inspect(List<SystemSpec> current) {
        List<Problem> found = new ArrayList<>();
        List<SystemSpec> prepared = new ArrayList<>();
        for (SystemSpec system : current) {
            Optional<String> fault =
                    programs.whyUnitIsNotOffered(system.unit().orElseThrow()).or(UnitInspector::whyHostIsUnfit);
            if (fault.isEmpty()) {
                prepared.add(system);
                fault = installGates(system).or(() -> UnitRequirements.fault(system));
            }
            fault.ifPresent(it -> found.add(unsafe(system, it)));
        }
        faults = found;
        inspected = current;
        usable = prepared;
        inspectAtNanos = System.nanoTime() + INSPECTION_PERIOD.toNanos();
    }

    private static Optional<String> installGates(SystemSpec system) {
        try {
            UnitGate.install(UnitRequirements.units(system));
            return Optional.empty();
        } catch (IOException e) {
            return cannotGate(system, e);
        }
    }

    private static Optional<String> cannotGate(SystemSpec system, IOException cause) {
        return Optional.of(
                "flip cannot keep systemd from starting " + system.unit().orElseThrow() + ": " + cause.getMessage());
    }

    private static Problem unsafe(SystemSpec system, String message) {
        return Problem.of(ProblemCode.UNIT_UNSAFE, message).with("system", system.name());
    }

    /**
     * Closes the gates of a system, and returns why it could not. A copy that runs already keeps its gate open, so that
     * it goes on working until it has an owner.
     */
    private Optional<String> closeGates(SystemSpec system) {
        List<String> open = UnitRequirements.units(system).stream()
                .filter(it -> !new UnitGate(it).isInUse())
                .toList();
        try {
            List<String> stopped = new ArrayList<>();
            for (var unit : Systemctl.show(open, "ActiveState").entrySet()) {
                if (unit.getValue().isStopped()) {
                    stopped.add(unit.getKey());
                } else {
                    system.data()
                            .filter(it -> UnitNames.instantiate(system.unit().orElseThrow(), it.id())
                                    .equals(unit.getKey()))
                            .forEach(it -> node.accept(new Event.Found(system.name(), it.id())));
                }
            }
            // This comes last, so that the node hears of each running copy even if /run is full.
            for (String unit : stopped) {
                new UnitGate(unit).closeUnlessHeld();
            }
            return Optional.empty();
        } catch (IOException e) {
            return cannotGate(system, e);
        }
    }
}
