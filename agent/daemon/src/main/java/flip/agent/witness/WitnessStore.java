package flip.agent.witness;

import com.google.common.base.Ascii;
import flip.agent.hooks.ProgramRunner;
import flip.agent.net.KeyRing;
import flip.agent.os.Threads;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.Program;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Asks a store that is the witness, through its program. Thread-safe.
 *
 * <pre>
 * PROGRAM NAME VALUE          prints the value that is stored under NAME, after it has stored VALUE unless there was one
 * PROGRAM get NAME            prints what is stored under NAME, or "absent"
 * PROGRAM put NAME LENGTH     stores LENGTH bytes of standard input, unless something is there
 * </pre>
 *
 * <p>The program's last line is the answer, unless it prints a record. Earlier lines may be warnings, because its two
 * outputs are read as one. No method blocks. Each failure is a {@link WitnessAnswer.Unknown}. A program that ignores
 * TERM delays the answer until it is killed.
 */
public final class WitnessStore {
    private static final String ABSENT = "absent";

    /** Covers each value that a server stores, and keeps an error page out of the status. */
    private static final Pattern VALUE = Pattern.compile("\\p{Graph}{1,128}");

    /** Characters of a wrong answer that a reason quotes. */
    private static final int MAX_QUOTED = 80;

    private final ProgramRunner programs;

    private final Supplier<KeyRing> keys;

    /**
     * Makes a store.
     *
     * @param keys returns the keys with which records are sealed and opened now
     */
    public WitnessStore(ProgramRunner programs, Supplier<KeyRing> keys) {
        this.programs = programs;
        this.keys = keys;
    }

    /** Starts a claim. */
    public CompletableFuture<WitnessAnswer> claim(WitnessRequest.Claim claim) {
        Call call = new Call(claim, new Program(claim.program()));
        return call.run(List.of(claim.name(), claim.value()), "", lines -> {
            String last = last(lines);
            if (VALUE.matcher(last).matches()) {
                return new WitnessAnswer.Stored(claim.id(), last);
            }
            String printed = last.isEmpty() ? "nothing" : '"' + Ascii.truncate(last, MAX_QUOTED, "") + '"';
            return call.failure(" printed " + printed + " instead of the stored value");
        });
    }

    /** Starts to read a name. */
    public CompletableFuture<WitnessAnswer> get(WitnessRequest.Get get) {
        Call call = new Call(get, new Program(get.program()));
        return call.run(
                List.of("get", get.name()),
                "",
                lines -> lines.isEmpty() ? call.failure(" printed neither a value nor " + ABSENT) : read(get, lines));
    }

    private WitnessAnswer read(WitnessRequest.Get get, List<String> lines) {
        if (lines.stream().anyMatch(HandoffCodec::isPart)) {
            try {
                return new WitnessAnswer.Found(get.id(), HandoffCodec.decode(get.name(), lines, keys.get()));
            } catch (IOException e) {
                return new WitnessAnswer.Invalid(get.id(), String.valueOf(e.getMessage()));
            }
        }
        String last = last(lines);
        if (last.equals(ABSENT)) {
            return new WitnessAnswer.Absent(get.id());
        }
        return VALUE.matcher(last).matches()
                ? new WitnessAnswer.Stored(get.id(), last)
                : new WitnessAnswer.Invalid(get.id(), "it is not a handoff record");
    }

    /** Starts to store a handoff record. */
    public CompletableFuture<WitnessAnswer> put(WitnessRequest.Put put) {
        Call call = new Call(put, new Program(put.program()));
        String tooLong = "the handoff record would have over " + HandoffCodec.MAX_BYTES + " bytes";
        return Threads.supplyAsync(() -> HandoffCodec.encode(put.name(), put.handoff(), keys.get()))
                .thenCompose(record -> record.map(text -> call.run(
                                List.of("put", put.name(), Integer.toString(text.length())),
                                text,
                                lines -> new WitnessAnswer.Written(put.id())))
                        .orElseGet(
                                () -> CompletableFuture.completedFuture(new WitnessAnswer.Unknown(put.id(), tooLong))))
                .exceptionally(fault -> call.failure(" was not started: " + fault));
    }

    private static String last(List<String> lines) {
        return lines.isEmpty() ? "" : lines.get(lines.size() - 1);
    }

    /** One run of the program. */
    private final class Call {
        private final WitnessRequest request;
        private final Program program;

        Call(WitnessRequest request, Program program) {
            this.request = request;
            this.program = program;
        }

        /** Runs the program. If that succeeds, its lines give the answer. */
        CompletableFuture<WitnessAnswer> run(
                List<String> arguments, String input, Function<List<String>, WitnessAnswer> answer) {
            List<String> lines = new CopyOnWriteArrayList<>();
            return programs.run(program, arguments, input, request.timeout(), line -> {
                        if (!line.isBlank()) {
                            lines.add(line.strip());
                        }
                    })
                    .thenApply(outcome -> outcome instanceof RunOutcome.Succeeded
                            ? answer.apply(lines)
                            : failure(": " + outcome.reason()));
        }

        WitnessAnswer failure(String predicate) {
            return new WitnessAnswer.Unknown(request.id(), program.name() + predicate);
        }
    }
}
