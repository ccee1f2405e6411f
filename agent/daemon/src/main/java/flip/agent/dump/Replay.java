package flip.agent.dump;

import flip.agent.dump.DumpFile.Heading;
import flip.agent.dump.DumpFile.Step;
import flip.agent.os.FlipVersion;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.World;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.event.Event;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Replay of a dump. A node takes in the recorded events again, and its calls are compared with the recorded ones. They
 * should be equal, because a node depends on nothing else.
 */
public final class Replay {
    private final Path file;
    private final Function<ServerId, ClusterSpecReader> readers;
    private final boolean everything;
    private final Consumer<String> out;
    private final List<WorldCall> calls = new ArrayList<>();
    private final World world = WorldCall.world(calls::add);
    private Optional<Node> node = Optional.empty();
    private Moment start = Moment.NEVER;
    private Verdict verdict = Verdict.EQUAL;
    private long steps;

    /** Result of a replay. */
    public enum Verdict {
        /** All calls are equal. */
        EQUAL,
        /** A call differs, and was printed. */
        DIFFERENT,
        /** The first steps are missing, so nothing could be compared. */
        READ_ONLY
    }

    /**
     * Prepares a replay.
     *
     * @param readers make the reader of configurations for a server
     * @param everything whether to print ticks, messages and answers, too
     * @param out takes the lines to print
     */
    public Replay(Path file, Function<ServerId, ClusterSpecReader> readers, boolean everything, Consumer<String> out) {
        this.file = file;
        this.readers = readers;
        this.everything = everything;
        this.out = out;
    }

    /** Replays the dump to its end, or to the first difference. */
    public Verdict run() throws DumpFormatException {
        // Reads the whole dump first, so that nothing is printed of a damaged one.
        begin(DumpFile.read(file, step -> true));
        DumpFile.read(file, this::step);
        out.accept(
                switch (verdict) {
                    case EQUAL -> steps + " steps: all calls are equal";
                    case DIFFERENT -> "step " + steps + " differs";
                    case READ_ONLY -> steps + " steps were printed, and none was compared";
                });
        return verdict;
    }

    private void begin(Heading heading) throws DumpFormatException {
        NodeStart nodeStart = heading.nodeStart();
        start = nodeStart.now();
        out.accept("server %s, flip %s, seed %d; reason for the dump: %s"
                .formatted(nodeStart.self(), heading.version(), nodeStart.seed(), heading.cause()));
        if (!heading.version().equals(FlipVersion.ofJar())) {
            out.accept(
                    "this is flip " + FlipVersion.ofJar() + ": the other version may be the reason for a difference");
        }
        if (heading.missing() > 0) {
            verdict = Verdict.READ_ONLY;
            out.accept(
                    "the first " + heading.missing() + " steps are missing: the others are printed, but not compared");
            return;
        }
        ClusterSpecReader reader = readers.apply(nodeStart.self());
        try {
            node = Optional.of(nodeStart.node(reader.read(nodeStart.configuration()), reader));
        } catch (IllegalArgumentException e) {
            throw new DumpFormatException(
                    file + " begins with a configuration that this version of flip cannot read: " + e.getMessage(), e);
        }
    }

    /** Takes one step. Returns whether to go on. */
    private boolean step(Step step) {
        steps++;
        calls.clear();
        Optional<Throwable> failure = node.flatMap(it -> tryStep(it, step));
        print(step);
        failure.ifPresent(cause -> out.accept("    throws: " + cause));
        List<String> here = calls.stream().map(WorldCall::line).toList();
        if (node.isPresent() && !isEqual(step, here, failure.isPresent())) {
            verdict = Verdict.DIFFERENT;
            out.accept("step " + step.number() + " differs:");
            out.accept("  recorded: " + shown(step.calls(), !step.finished()));
            out.accept("  here:     " + shown(here, failure.isPresent()));
            calls.forEach(call -> out.accept("    " + call.words()));
            return false;
        }
        return failure.isEmpty();
    }

    private Optional<Throwable> tryStep(Node present, Step step) {
        try {
            present.step(step.now(), step.event(), world);
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    /** Compares the calls of one step. A step that did not end in the recording has only its first calls. */
    private static boolean isEqual(Step step, List<String> here, boolean threw) {
        int recorded = step.calls().size();
        return step.finished()
                ? !threw && here.equals(step.calls())
                : here.size() >= recorded && here.subList(0, recorded).equals(step.calls());
    }

    private void print(Step step) {
        List<String> words = (node.isPresent() ? calls.stream().map(WorldCall::words) : step.calls().stream())
                .filter(line -> everything || !WorldCall.isRoutine(line))
                .toList();
        boolean routine = step.event() instanceof Event.Ticked
                || step.event() instanceof Event.Received
                || step.event() instanceof Event.Persisted;
        if (everything || !routine || !words.isEmpty()) {
            out.accept(new Moment(step.now().since(start).toNanos())
                    + ", step "
                    + step.number()
                    + ": "
                    + (everything || !routine
                            ? step.event()
                            : step.event().getClass().getSimpleName()));
            words.forEach(each -> out.accept("    " + each));
        }
    }

    private static String shown(List<String> lines, boolean unfinished) {
        return (lines.isEmpty() ? "nothing" : String.join("; ", lines)) + (unfinished ? "; then an exception" : "");
    }
}
