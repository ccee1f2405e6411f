package flip.agent.os;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Iterables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes a command line that an operator can paste into a shell. */
public final class ShellQuoting {
    private ShellQuoting() {}

    /** The command {@code flip} with these words, of which none is an option. Empty ones are left out. */
    public static String flip(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        int dashed = Iterables.indexOf(all, word -> word.startsWith("-"));
        if (dashed >= 0) {
            all.add(dashed, "--"); // Otherwise that name would be an option.
        }
        return "flip " + line(all.toArray(String[]::new));
    }

    /** Joins words to one line. Empty ones are left out. */
    public static String line(String... words) {
        return Arrays.stream(words)
                .filter(word -> !word.isEmpty())
                .map(ShellQuoting::quoted)
                .collect(joining(" "));
    }

    /** Quotes a path that a shell would change. Another user may have chosen its name. */
    public static String quoted(Path path) {
        return quoted(path.toString());
    }

    /** Quotes a word that a shell would change. */
    public static String quoted(String word) {
        return word.matches("[\\w./:@%+=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
