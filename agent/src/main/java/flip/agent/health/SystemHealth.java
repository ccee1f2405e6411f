package flip.agent.health;

import flip.agent.os.Threads;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fitness of this server for one system: the worst that any source finds. Only on the event loop.
 */
final class SystemHealth {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final Logger log = LoggerFactory.getLogger("flip.health");

    /** Findings of the sources that do not find this server fit. */
    private final Map<Object, Event.Checked> findings = new LinkedHashMap<>();

    private final FlapDamping flapPause = new FlapDamping();
    private Future<?> pauseEnd = CompletableFuture.completedFuture(null);
    private Optional<Event.Checked> told = Optional.empty();
    private boolean hasFailed;
    private final String system;
    private final Executor loop;
    private final Consumer<Event.Checked> node;
    private final BooleanSupplier isOwner;

    SystemHealth(
            String system, Executor loop, Consumer<Event.Checked> node, BooleanSupplier isOwner) {
        this.system = system;
        this.loop = loop;
        this.node = node;
        this.isOwner = isOwner;
    }

    /** Takes the finding of a check, or of another source. */
    void found(Object source, Event.Checked finding) {
        if (finding.fitness() == Fitness.FIT) {
            findings.remove(source);
        } else {
            findings.put(source, finding);
        }
        if (finding.fitness() == Fitness.UNFIT || finding.fitness() == Fitness.AVOIDED) {
            hasFailed = true;
            pauseEnd.cancel(false);
            findings.remove(flapPause);
        } else if (hasFailed && findings.isEmpty()) {
            hasFailed = false;
            holdBack();
        }
        Optional<Event.Checked> worst =
                findings.values().stream().max(Comparator.comparing(Event.Checked::fitness));
        if (!worst.equals(told)) {
            log.debug("checks of {}: {}", system, worst);
            told = worst;
            node.accept(worst.orElseGet(this::fit));
        }
    }

    /** Drops the finding of a source. */
    void forget(Object source) {
        found(source, fit());
    }

    /** A server that has kept its data is not held back: that would only move them. */
    private void holdBack() {
        Duration pause = flapPause.recovered(System.nanoTime());
        if (!pause.isZero() && !isOwner.getAsBoolean()) {
            String until = TIME.format(Instant.now().plus(pause));
            findings.put(
                    flapPause,
                    new Event.Checked(
                            system,
                            Fitness.AVOIDED,
                            "it failed again, and is held back for "
                                    + pause.toSeconds()
                                    + " s, until "
                                    + until
                                    + " UTC"));
            pauseEnd = Threads.schedule(pause, () -> loop.execute(() -> forget(flapPause)));
        }
    }

    private Event.Checked fit() {
        return new Event.Checked(system, Fitness.FIT, "");
    }

    /** Reasons of all findings. The view has only the worst, and only with a quorum. */
    Stream<String> reasons() {
        return findings.values().stream().map(Event.Checked::reason);
    }

    boolean isUnfit() {
        return told.filter(it -> it.fitness() == Fitness.UNFIT).isPresent();
    }

    /** Ends the pause of a server that flapped. */
    void endPause() {
        forget(flapPause);
    }
}
