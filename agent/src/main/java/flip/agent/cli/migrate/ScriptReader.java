package flip.agent.cli.migrate;

import flip.agent.os.ShellQuoting;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the commands and users of one keepalived.conf, and warns of scripts that will not work. */
final class ScriptReader {
    private static final String DEFAULT_USER = "keepalived_script";
    private static final Pattern SHELL_SYNTAX =
            Pattern.compile("&&?|\\|\\|?|[\\d&]?[<>]\\S*|\\S*;|\\[\\[|`.*|\\$\\(.*");

    /** The name as a process, unit or pid file. Its folder and its log do not count. */
    private static final Pattern KEEPALIVED =
            Pattern.compile("\\bkeepalived(\\.service|\\.pid)?(?![\\w/.-])");

    private static final Pattern CONTROL =
            Pattern.compile("\\b(p?kill(all)?|stop|restart|systemctl|pidof|pgrep)\\b");

    private final Directive file;
    private final HostFiles files;
    private final Translation to;
    private final String defaultUser;

    ScriptReader(Directive file, HostFiles files, Translation to) {
        this.file = file;
        this.files = files;
        this.to = to;
        boolean exists =
                files.tryRead("/etc/passwd")
                        .orElse("")
                        .lines()
                        .anyMatch(it -> it.startsWith(DEFAULT_USER + ":"));
        this.defaultUser =
                file.global("script_user")
                        .flatMap(it -> it.user(1))
                        .orElse(exists ? DEFAULT_USER : "root");
    }

    /** Returns the words that keepalived passes: it splits the value of the line once more. */
    List<String> command(Directive line) {
        List<String> words = Tokenizer.split(line.value(), "", line.toString());
        if (words.isEmpty()) {
            throw new IllegalArgumentException(line + " names no program");
        }
        if (words.get(0).matches("exit|cd|!|[^/].*/.*")
                || words.stream().anyMatch(SHELL_SYNTAX.asMatchPredicate())) {
            to.note(
                    Rank.CHANGED,
                    line,
                    "it seems to need a shell or a working directory, and gets neither; write \"/bin/sh -c '...'\" with absolute paths, and import again");
        }
        inspect(line, words);
        to.note(
                Rank.REVIEW,
                "scripts",
                "they run in the sandbox of flip.service, and can write almost no file; if they need more, see /usr/share/flip/own-scripts.conf");
        return words;
    }

    /** Returns the user of a script; empty for root. */
    Optional<String> user(Optional<String> written) {
        if (written.isEmpty() && file.global("script_user").isEmpty()) {
            to.note(
                    Rank.REVIEW,
                    "script_user",
                    "the file names none, so scripts run as "
                            + defaultUser
                            + "; keepalived takes "
                            + DEFAULT_USER
                            + " on routers with that user");
        }
        return Optional.of(written.orElse(defaultUser)).filter(it -> !it.matches("root(:root)?"));
    }

    private void inspect(Directive line, List<String> words) {
        boolean isInterpreter =
                words.size() > 1
                        && words.get(0).matches("(.*/)?((ba|da)?sh|python[\\d.]*|sudo|env)");
        String program = words.get(isInterpreter ? 1 : 0);
        Optional<String> text = program.startsWith("/") ? files.tryRead(program) : Optional.of("");
        if (text.isEmpty()) {
            to.note(
                    Rank.REVIEW,
                    line,
                    program
                            + " cannot be read here; make sure that each server has it, and that it does not work by stopping keepalived");
        }
        if ((line.value() + "\n" + text.orElse(""))
                .lines()
                .anyMatch(ScriptReader::controlsKeepalived)) {
            to.note(
                    Rank.CHANGED,
                    line,
                    program
                            + " seems to stop or query keepalived, which moves nothing under flip; let a check exit with 1 instead");
        }
    }

    private static boolean controlsKeepalived(String line) {
        return !line.strip().startsWith("#")
                && KEEPALIVED.matcher(line).find()
                && CONTROL.matcher(line).find();
    }

    /** Joins words for a shell, also empty ones. */
    static String quote(List<String> words) {
        return words.stream().map(ShellQuoting::quoted).collect(Collectors.joining(" "));
    }
}
