package flip.agent.admin;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;

/** Writes a command line that an operator can paste into a shell. */
public final class ShellWords {
    private ShellWords() {}

    /** The command {@code flip} with these words. Empty ones are left out. */
    public static String flip(String... words) {
        return "flip " + line(words);
    }

    /** These words as one line. Empty ones are left out. */
    public static String line(String... words) {
        return Arrays.stream(words)
                .filter(word -> !word.isEmpty())
                .map(
                        word ->
                                word.matches("[\\w./:@%+=,-]+")
                                        ? word
                                        : "'" + word.replace("'", "'\\''") + "'")
                .collect(joining(" "));
    }
}
