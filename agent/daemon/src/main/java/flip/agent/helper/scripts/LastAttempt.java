package flip.agent.helper.scripts;

import flip.agent.driver.DriverStarter;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The note of a script helper whose agent is gone, and which runs each {@code down} without it. It lies beside the
 * helper's lock, and tells {@code bin/after-stop} and {@link FormerHelper} for how long to wait, and for which items.
 * The helper writes it again when it has the outcomes of its first attempt, and when it ends its retries.
 *
 * <p>The first line is {@code PID SECONDS MARKS}, and each item has a line of its own. The shell script runs as root
 * and cannot find out where data_dir is, so it reads the first line in the unit's {@code StateDirectory=}. If that is
 * not data_dir, it gets a copy of the line.
 *
 * @param limit the time after which the helper counts as hung, or zero if it only retries, for which nobody waits
 * @param marks a regular expression for {@code FLIP_RUN} in the processes that the shell script has to spare
 */
record LastAttempt(long pid, Duration limit, String marks, List<DatumName> items, Map<DatumName, RunOutcome> outcomes) {

    static Path file(Path dataDir) {
        return Path.of(DriverStarter.lockIn(dataDir, ScriptSupervisor.NAME) + ".last");
    }

    /** Returns the note's file, and its copy if there is to be one. */
    static List<Path> files(Path dataDir) {
        return Stream.concat(Stream.of(file(dataDir)), copyForAfterStop(dataDir).stream())
                .toList();
    }

    LastAttempt with(Map<DatumName, RunOutcome> known) {
        return new LastAttempt(pid, limit, marks, items, known);
    }

    /** Writes the note. Without it, the helper is killed soon, and others run {@code down}. */
    void write(Path dataDir) throws IOException {
        List<String> lines = new ArrayList<>(List.of(Words.line(pid, limit.toSeconds(), marks)));
        for (DatumName item : items) {
            RunOutcome outcome = outcomes.get(item);
            lines.add(outcome == null ? Words.line(item, false) : Words.line(item, true, outcome));
        }
        replace(file(dataDir), lines);
        Optional<Path> copy = copyForAfterStop(dataDir);
        if (copy.isPresent()) {
            replace(copy.get(), lines.subList(0, 1));
        }
    }

    /** Deletes the note, and returns whether there was one. */
    static boolean delete(Path dataDir) {
        boolean existed = file(dataDir).toFile().delete();
        copyForAfterStop(dataDir).ifPresent(it -> it.toFile().delete());
        return existed;
    }

    private static Optional<Path> copyForAfterStop(Path dataDir) {
        return Optional.ofNullable(System.getenv("STATE_DIRECTORY"))
                .map(it -> Path.of(it.split(":", 2)[0]))
                .filter(it -> !isSameFolder(it, dataDir))
                .map(LastAttempt::file);
    }

    private static boolean isSameFolder(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    private static void replace(Path file, List<String> lines) throws IOException {
        Files.move(Files.write(Path.of(file + ".new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Reads the note. The result is empty if there is none, or if a power cut has damaged it. */
    static Optional<LastAttempt> read(Path dataDir) {
        try {
            List<String> lines = Files.readAllLines(file(dataDir));
            List<DatumName> items = new ArrayList<>();
            Map<DatumName, RunOutcome> outcomes = new HashMap<>();
            for (String line : lines.stream().skip(1).toList()) {
                Words words = new Words(line);
                items.add(words.name());
                if (words.flag()) {
                    outcomes.put(items.getLast(), words.outcome());
                }
            }
            return lines.stream()
                    .findFirst()
                    .map(Words::new)
                    .map(it ->
                            new LastAttempt(it.number(), Duration.ofSeconds(it.number()), it.text(), items, outcomes));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
