package flip.agent.config.host;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import flip.agent.os.ShellQuoting;
import flip.membership.protocol.ServerId;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks for the program that a command line starts through {@code env} or a shell. {@code flip import} writes such
 * lines. Where a line does more than start one program, nothing is said about it.
 */
final class WrappedProgram {
    private static final Pattern ENV = Pattern.compile("(/usr)?/bin/env");
    private static final Pattern SHELL = Pattern.compile("(/usr)?/bin/(ba|da)?sh");

    /** A word without any effect on a shell, as {@link ShellQuoting} writes it. */
    private static final String WORD = "(?:[\\w./:@%+=,-]|'[^']*+'|\\\\')++";

    private static final Pattern SIMPLE_COMMAND = Pattern.compile("(?:exec )?(/" + WORD + "(?: " + WORD + ")*+)");
    private static final Pattern BRANCH = Pattern.compile("(" + WORD + "|\\*)\\) (" + WORD + "(?: " + WORD + ")*+);;");
    private static final String BY_SERVER = "case $FLIP_SERVER in ";
    private static final String NEGATION = "! \"$@\"";

    /** The PATH of a systemd service. */
    private static final String SERVICE_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private WrappedProgram() {}

    /**
     * Tells why that program cannot start on this host. Empty if it can, or if the line wraps none.
     *
     * @param self this server, if that is known
     */
    static Optional<String> whyNotStartable(List<String> words, Optional<ServerId> self) {
        if (words.size() < 2) {
            return Optional.empty();
        }
        List<String> arguments = words.subList(1, words.size());
        if (ENV.matcher(words.get(0)).matches()) {
            return check(
                    arguments.stream()
                            .dropWhile(it -> it.matches("(?s)(?!PATH=)\\w+=.*"))
                            .toList(),
                    self);
        }
        if (!SHELL.matcher(words.get(0)).matches()) {
            return Optional.empty();
        }
        if (!arguments.get(0).equals("-c") || arguments.size() < 2) {
            return Optional.of(arguments.get(0))
                    .filter(it -> it.startsWith("/") && isAbsent(it))
                    .map(WrappedProgram::missing);
        }
        String code = arguments.get(1);
        if (code.equals(NEGATION)) {
            return check(arguments.stream().skip(3).toList(), self);
        }
        return (code.startsWith(BY_SERVER) ? self.flatMap(it -> branch(code, it)) : Optional.of(code))
                .map(SIMPLE_COMMAND::matcher)
                .filter(Matcher::matches)
                .flatMap(it -> check(split(it.group(1)), self));
    }

    private static Optional<String> branch(String code, ServerId self) {
        List<String> patterns = List.of(ShellQuoting.quoted(self.value()), "*");
        return BRANCH.matcher(code.substring(BY_SERVER.length()))
                .results()
                .filter(it -> patterns.contains(it.group(1)))
                .findFirst()
                .map(it -> it.group(2));
    }

    private static List<String> split(String command) {
        return Pattern.compile(WORD)
                .matcher(command)
                .results()
                .map(MatchResult::group)
                .map(word -> word.replaceAll("\\\\(')|'([^']*)'", "$1$2"))
                .toList();
    }

    private static Optional<String> check(List<String> words, Optional<ServerId> self) {
        String name = Objects.requireNonNull(Iterables.getFirst(words, ""));
        if (name.matches("\\w[\\w.+-]*")) {
            return isInPath(name)
                    ? Optional.empty()
                    : Optional.of(
                            "there is no program " + name + " in the PATH: install it, or write its absolute path");
        }
        if (!name.startsWith("/")) {
            return Optional.empty();
        }
        File file = new File(name);
        if (!file.isFile()) {
            return Optional.of(missing(name)).filter(_ -> file.exists() || isAbsent(name));
        }
        return file.canExecute()
                ? Shebang.whyLineEndsFail(file.toPath()).or(() -> whyNotStartable(words, self))
                : Optional.of(
                        "script %s is not executable: run chmod a+rx %s".formatted(name, ShellQuoting.quoted(name)));
    }

    /** A file in a directory that this process may not search can still be there for the program's own user. */
    private static boolean isAbsent(String path) {
        return Files.notExists(Path.of(path));
    }

    private static boolean isInPath(String name) {
        return Stream.of(SERVICE_PATH, System.getenv().getOrDefault("PATH", ""))
                .flatMap(Splitter.on(':').omitEmptyStrings()::splitToStream)
                .anyMatch(folder -> new File(folder, name).canExecute());
    }

    private static String missing(String path) {
        return "there is no script " + path + ": put it there or correct the path";
    }
}
