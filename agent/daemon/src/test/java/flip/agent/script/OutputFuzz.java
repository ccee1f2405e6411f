package flip.agent.script;

import flip.agent.fuzz.Limits;
import java.util.ArrayList;
import java.util.List;

/** Fuzz test: whatever a script prints, in whatever pieces, the log gets few short, plain lines. */
public final class OutputFuzz {
    private static final int BYTES_EACH = 500;

    private OutputFuzz() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> check(input));
    }

    private static void check(byte[] input) {
        List<String> lines = lines(input, input.length);
        if (!lines.equals(lines(input, 1 + input.length % 7))) {
            throw new AssertionError("the lines depend on how the output arrives");
        }
        if (lines.size() > OutputLines.MAX_LINES + 1) {
            throw new AssertionError(lines.size() + " lines");
        }
        for (String line : lines) {
            if (line.length() > OutputLines.MAX_LINE_BYTES
                    || line.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
                throw new AssertionError("no line for a log: " + line);
            }
        }
    }

    private static List<String> lines(byte[] input, int pieceBytes) {
        List<String> lines = new ArrayList<>();
        OutputLines output = new OutputLines(lines::add);
        for (int at = 0; at < input.length; at += pieceBytes) {
            output.take(input, at, Math.min(input.length, at + pieceBytes));
        }
        output.end();
        return lines;
    }
}
