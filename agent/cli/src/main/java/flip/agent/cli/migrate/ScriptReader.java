package flip.agent.cli.migrate;

import flip.agent.os.ShellQuoting;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the commands and users of one keepalived.conf, and warns of scripts that will not work. */
final class ScriptReader {
    private static final String DEFAULT_USER = "keepalived_script";
    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
    private static final Pattern SHELL_SYNTAX = Pattern.compile("[|;<>`]|&(&|\\s|$)|\\$\\(|\\[\\[\\s");
    private static final Pattern COMMAND_SEPARATOR = Pattern.compile("[|;(){]|&&|\\b(then|else|do)\\s");

    /** A program that runs its arguments. */
    private static final Pattern WRAPPER = Pattern.compile("(.*/)?((ba|da)?sh|python[\\d.]*|sudo|env|timeout|nice)");

    /** A command that only prints, or leaves the start to a service manager. */
    private static final Pattern HARMLESS = Pattern.compile(
            "^((if|!|\\S*sudo|\\S*sh -c)\\s+)*(\\S*/)?(echo|printf|logger|grep|systemctl|service|supervisorctl|docker|podman)\\s");

    private static final Pattern START =
            Pattern.compile("\\b(setsid|nohup|daemonize|start(up)?\\.sh)\\b|[\\s-](re)?start(\\s|$)|&$");

    /** A call of a usual daemon, unless it only tests or signals. */
    private static final Pattern DAEMON = Pattern.compile(
            "(sudo )?((\\S*/)?(nginx|haproxy|httpd|apache2|mysqld(_safe)?|redis-server)|\\S*/sbin/\\w+d)(\\s(?!-[tvVs]).*)?");

    /** The name as a process, unit or pid file. Its folder and its log do not count. */
    private static final Pattern KEEPALIVED = Pattern.compile("\\bkeepalived(\\.service|\\.pid)?(?![\\w/.-])");

    private static final Pattern CONTROL = Pattern.compile("\\b(p?kill(all)?|stop|restart|systemctl|pidof|pgrep)\\b");

    /** Sets a variable, in a shell or in Python. The groups are its name and its value. */
    private static final Pattern ASSIGNMENT = Pattern.compile("\\b(\\w+)(?: ?=| in )([^;]*)");

    private static final Pattern WORD = Pattern.compile("\\w+|\\$\\{?[\\d@*]");

    /** A search for all processes of that name, and for nothing else in that line. */
    private static final Pattern JAVA_SEARCH =
            Pattern.compile("\\b(pidof|pgrep|killall|ps)( -\\w+)* java\\b(?!.*grep)");

    private final Directive file;
    private final HostFiles files;
    private final Translation to;
    private final String defaultUser;
    private boolean hasCommands;

    ScriptReader(Directive file, HostFiles files, Translation to) {
        this.file = file;
        this.files = files;
        this.to = to;
        boolean exists =
                files.tryRead("/etc/passwd").orElse("").lines().anyMatch(it -> it.startsWith(DEFAULT_USER + ":"));
        this.defaultUser = file.global("script_user").flatMap(it -> it.user(1)).orElse(exists ? DEFAULT_USER : "root");
    }

    /** Returns the words that keepalived passes: it splits the value of the line once more. */
    List<String> command(Directive line) {
        List<String> words = Tokenizer.split(line.value(), "", line.toString());
        if (words.isEmpty()) {
            throw new IllegalArgumentException(line + " names no program");
        }
        if (words.get(0).matches("exit|cd|!|[^/].*/.*")
                || SHELL_SYNTAX
                        .matcher(QUOTED.matcher(line.value()).replaceAll(""))
                        .find()) {
            to.note(
                    Rank.ACTION,
                    line,
                    "it seems to need a shell or a working directory, and flip provides neither; write"
                            + " \"/bin/sh -c '...'\" with absolute paths, and import again");
        }
        inspect(line, words);
        hasCommands = true;
        return words;
    }

    /** Whether a command of the user has been read, for a check or as a notify script. */
    boolean hasCommands() {
        return hasCommands;
    }

    /** Like {@link #command}, for a check. Unlike keepalived, flip kills what a check leaves running. */
    List<String> checkCommand(Directive line) {
        List<String> words = command(line);
        if (code(words)
                .flatMap(COMMAND_SEPARATOR::splitAsStream)
                .map(String::strip)
                .anyMatch(ScriptReader::startsService)) {
            to.note(
                    Rank.ACTION,
                    line,
                    "it seems to start a service, but flip kills what a check leaves running; start services with systemctl");
        }
        if (code(words).anyMatch(it -> JAVA_SEARCH.matcher(it).find())) {
            to.note(
                    Rank.ACTION,
                    line,
                    "it seems to look for any java process, so it would also find flip itself; use a"
                            + " check with \"process\": \"java\", which ignores flip");
        }
        return words;
    }

    /** Returns the user of a script; empty for root. */
    Optional<String> user(Optional<String> written) {
        if (written.isEmpty() && file.global("script_user").isEmpty() && defaultUser.equals(DEFAULT_USER)) {
            to.note(
                    Rank.INFO,
                    "script_user",
                    "the file does not set it, so scripts run as " + DEFAULT_USER
                            + ", a user that must exist on each server");
        }
        return Optional.of(written.orElse(defaultUser)).filter(it -> !it.matches("root(:root)?"));
    }

    private void inspect(Directive line, List<String> words) {
        for (String program : programs(words)) {
            if (files.tryRead(program).isEmpty()) {
                to.note(
                        Rank.INFO,
                        line,
                        program
                                + " cannot be read here; make sure that each server has it, and that it does not work by stopping keepalived");
            }
        }
        if (controlsKeepalived(words)) {
            to.note(
                    Rank.ACTION,
                    line,
                    "it seems to stop or query keepalived, which does not cause a failover with flip;"
                            + " let a check exit with 1 instead");
        }
    }

    /** Returns the absolute paths that a command seems to run, also through a shell. */
    private static List<String> programs(List<String> words) {
        if (!WRAPPER.matcher(words.get(0)).matches()) {
            return words.get(0).startsWith("/") ? words.subList(0, 1) : List.of();
        }
        return COMMAND_SEPARATOR
                .splitAsStream(String.join(" ", words))
                .flatMap(command -> Stream.of(command.split(" ", -1))
                        .takeWhile(it -> !it.endsWith(">"))
                        .filter(it -> it.startsWith("/") && !WRAPPER.matcher(it).matches())
                        .limit(1))
                .toList();
    }

    /** Returns the lines of a command and of its readable scripts, without comments. */
    private Stream<String> code(List<String> words) {
        Stream<String> scripts = programs(words).stream()
                .flatMap(it -> files.tryRead(it).stream())
                .filter(it -> !it.contains("\0"));
        return Stream.concat(Stream.of(String.join(" ", words)), scripts)
                .flatMap(String::lines)
                .map(it -> it.replaceFirst("(^|\\s)#.*", ""));
    }

    /** Follows keepalived's name, and the verb, through the variables and arguments of a script. */
    private boolean controlsKeepalived(List<String> words) {
        List<String> lines = code(words).toList();
        List<String> arguments = words.subList(1, words.size());
        return !Collections.disjoint(linesWith(KEEPALIVED, lines, arguments), linesWith(CONTROL, lines, arguments));
    }

    /** Returns the lines that have a pattern, or use a variable or an argument that has it. */
    private static Set<String> linesWith(Pattern pattern, List<String> lines, List<String> arguments) {
        boolean isPassed = arguments.stream().anyMatch(it -> pattern.matcher(it).matches());
        Set<String> variables = new HashSet<>();
        Predicate<String> has = text -> pattern.matcher(text).find()
                || WORD.matcher(text)
                        .results()
                        .map(MatchResult::group)
                        .anyMatch(it -> variables.contains(it) || (isPassed && it.startsWith("$")));
        for (String line : lines) {
            ASSIGNMENT
                    .matcher(line)
                    .results()
                    .filter(it -> has.test(it.group(2)))
                    .forEach(it -> variables.add(it.group(1)));
        }
        return lines.stream().filter(has).collect(Collectors.toSet());
    }

    private static boolean startsService(String command) {
        return !HARMLESS.matcher(command).find()
                && (START.matcher(command).find() || DAEMON.matcher(command).matches());
    }

    /** Joins words for a shell, also empty ones. */
    static String quote(List<String> words) {
        return words.stream().map(ShellQuoting::quoted).collect(Collectors.joining(" "));
    }
}
