package flip.agent.hooks;

import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.systems.catalog.Program;
import flip.systems.event.RunOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Makes claims at a store that is the witness, by {@code PROGRAM NAME VALUE}. The program's last line is the answer.
 * Earlier lines may be warnings, because its two outputs are read as one. Thread-safe.
 */
public final class WitnessStore {
    /** Covers each value that a server stores, and keeps an error page out of the status. */
    private static final Pattern VALUE = Pattern.compile("\\p{Graph}{1,128}");

    /** Characters of a wrong answer that a reason quotes. */
    private static final int MAX_QUOTED = 80;

    private final ProgramRunner programs;

    public WitnessStore(ProgramRunner programs) {
        this.programs = programs;
    }

    /**
     * Starts a claim, and does not block. Each failure is a {@link WitnessAnswer.Unknown}. A program that ignores TERM
     * delays the answer until it is killed.
     */
    public CompletableFuture<WitnessAnswer> claim(WitnessRequest.Claim claim) {
        Program program = new Program(claim.program());
        AtomicReference<String> lastLine = new AtomicReference<>("");
        return programs.run(program, List.of(claim.name(), claim.value()), claim.timeout(), line -> {
                    if (!line.isBlank()) {
                        lastLine.set(line.strip());
                    }
                })
                .thenApply(outcome -> answer(claim.id(), program, outcome, String.valueOf(lastLine.get())));
    }

    private static WitnessAnswer answer(long id, Program program, RunOutcome outcome, String lastLine) {
        if (!(outcome instanceof RunOutcome.Succeeded)) {
            return new WitnessAnswer.Unknown(id, program.name() + ": " + outcome.reason());
        }
        if (VALUE.matcher(lastLine).matches()) {
            return new WitnessAnswer.Stored(id, lastLine);
        }
        String printed = lastLine.isEmpty()
                ? "nothing"
                : '"' + lastLine.substring(0, Math.min(lastLine.length(), MAX_QUOTED)) + '"';
        return new WitnessAnswer.Unknown(id, program.name() + " printed " + printed + " in place of the stored value");
    }
}
