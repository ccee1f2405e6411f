package flip.agent.runtime;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import flip.agent.api.Problem;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Data whose last {@code down} took longer than {@code guard}. After a cut, two servers would hold them (I3). The list
 * is kept in data_dir, because most releases happen when the agent stops.
 *
 * <p>Only on the event loop, except for the constructor and {@link #close}.
 */
final class SlowReleases implements NodeAdapter, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SlowReleases.class);

    /** One line for each datum: system, datum and milliseconds, with tabs between them. */
    private final SideFile file;

    private final SideFileWriter writer;
    private final Map<DatumName, Duration> slow = new ConcurrentSkipListMap<>();
    private final Map<Long, Run> runs = new HashMap<>();

    /** Data that were really acquired. A quick {@code down} of any other proves nothing. */
    private final Set<DatumName> acquired = new HashSet<>();

    private volatile ImmutableSet<DatumName> relyingOnDown = ImmutableSet.of();
    private ImmutableSet<String> systemsWithScripts = ImmutableSet.of();

    /** The guard time of each system. */
    private volatile ImmutableMap<String, Duration> guards = ImmutableMap.of();

    SlowReleases(Path dataDir) {
        file = new SideFile(dataDir.resolve("slow-releases"));
        writer = new SideFileWriter("flip-releases", file, this::text);
        try {
            file.read().ifPresent(text -> text.lines().forEach(this::load));
        } catch (DataDirException e) {
            log.warn("{}", e.getMessage());
        }
    }

    private void load(String line) {
        List<String> fields = Splitter.on('\t').splitToList(line);
        Long millis = fields.size() == 3 ? Longs.tryParse(fields.get(2)) : null;
        if (millis == null) {
            log.warn("{} has a damaged line, which is ignored", file.path());
        } else {
            slow.put(new DatumName(fields.get(0), fields.get(1)), Duration.ofMillis(millis));
        }
    }

    /** Takes the configuration in force, and forgets what is harmless under it. */
    @Override
    public void use(ClusterSpec spec) {
        guards = ImmutableMap.copyOf(Maps.transformValues(
                spec.systems(), it -> it.guardTime(spec.configuration().timing())));
        relyingOnDown = spec.systems().values().stream()
                .flatMap(SlowReleases::relyingOnDown)
                .collect(ImmutableSet.toImmutableSet());
        systemsWithScripts = ImmutableSet.copyOf(
                Maps.filterValues(spec.systems(), it -> it.has(Step.SCRIPTS)).keySet());
        if (slow.entrySet().removeIf(it -> !isTooSlow(it.getKey(), it.getValue()))) {
            writer.scheduleWrite();
        }
    }

    @Override
    public void runStarted(Run run) {
        // One step of each datum is measured. Scripts are slower than a driver.
        if (run.step() == (systemsWithScripts.contains(run.system()) ? Step.SCRIPTS : Step.DRIVER)) {
            runs.put(run.id(), run);
        }
    }

    @Override
    public void runEnded(long id, RunOutcome outcome) {
        Run run = runs.remove(id);
        if (run == null) {
            return;
        }
        DatumName name = new DatumName(run.system(), run.datum());
        boolean succeeded = outcome instanceof RunOutcome.Succeeded;
        if (run.verb() == Verb.ALIVE) {
            if (succeeded) {
                acquired.add(name);
            }
        } else if (acquired.remove(name)) {
            if (isTooSlow(name, outcome.took())) {
                if (slow.isEmpty()) { // Thousands may follow.
                    log.warn("{}", warning(name, outcome.took()).line());
                }
                slow.put(name, outcome.took());
                writer.scheduleWrite();
            } else if (succeeded && slow.remove(name) != null) {
                writer.scheduleWrite();
            }
        }
    }

    /** Jobs and addresses with a kernel lease stop in time, however long their release takes. */
    private static Stream<DatumName> relyingOnDown(SystemSpec system) {
        if (system.policy() != SystemSpec.NoQuorumPolicy.STOP
                || system.kind() == SystemSpec.Kind.REPLICATE
                || system.firstStep().step() == Step.JOB) {
            return Stream.of();
        }
        return system.data()
                .filter(datum -> system.isLaterStep(Step.SCRIPTS) || !datum.hasKernelLease())
                .map(datum -> new DatumName(system.name(), datum.id()));
    }

    private boolean isTooSlow(DatumName name, Duration took) {
        return took.compareTo(guard(name)) > 0 && relyingOnDown.contains(name);
    }

    private Duration guard(DatumName name) {
        return Objects.requireNonNullElse(guards.get(name.system()), Duration.ZERO);
    }

    /** One warning for each system, about its slowest datum. */
    List<Problem> warnings() {
        Map<String, Map.Entry<DatumName, Duration>> slowest = new TreeMap<>();
        slow.entrySet().stream()
                .filter(it -> isTooSlow(it.getKey(), it.getValue()))
                .sorted(Map.Entry.comparingByValue())
                .forEachOrdered(it -> slowest.put(it.getKey().system(), it));
        return slowest.values().stream()
                .map(it -> warning(it.getKey(), it.getValue()))
                .toList();
    }

    private Problem warning(DatumName name, Duration took) {
        String message =
                "the last `down` of %s took %d ms, longer than the guard time of %d ms, so in a network partition two servers would hold it (split brain)"
                        .formatted(name, took.toMillis(), guard(name).toMillis());
        return Problem.of(ProblemCode.RELEASE_SLOW, message).withDatum(name).with("duration_ms", took.toMillis());
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        slow.forEach((name, took) -> text.append(name.system() + "\t" + name.datum() + "\t" + took.toMillis() + "\n"));
        return text.toString();
    }

    @Override
    public void close() {
        writer.close();
    }
}
