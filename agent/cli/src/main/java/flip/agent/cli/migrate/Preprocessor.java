package flip.agent.cli.migrate;

import com.google.common.base.Splitter;
import flip.agent.os.IoErrors;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands the includes, the conditions on the host, and the variables of one keepalived.conf. */
final class Preprocessor {
    /** These two limits end a file or variable that contains itself. */
    private static final int MAX_DEPTH = 32;

    private static final int MAX_CHARACTERS = 4 << 20;
    private static final Pattern INCLUDE = Pattern.compile("include[rmwba]?\\s+\"?([^\"\0]+)\"?");
    private static final Pattern CONDITION = Pattern.compile("@(\\^?)(\\S+)\\s*(.*)", Pattern.DOTALL);
    private static final Pattern DEFINITION = Pattern.compile("\\$(\\w+)=(.*)", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}|\\$(\\w+)(?!\\S)");

    /** A line without its comment. */
    record Line(Path file, int number, String text) {
        String place() {
            return file + ":" + number;
        }

        Line withText(String other) {
            return new Line(file, number, other.strip());
        }
    }

    private final HostFiles files;
    private final String host;
    private final Map<String, String> variables = new HashMap<>();
    private final List<Line> lines = new ArrayList<>();
    private final Set<String> namedHosts = new TreeSet<>();
    private final List<Line> emptyIncludes = new ArrayList<>();
    private final List<Line> absoluteIncludes = new ArrayList<>();
    private long characters;
    private int lineCount;

    private Preprocessor(HostFiles files, String host) {
        this.files = files;
        this.host = host;
        variables.putAll(Map.of("_INSTANCE", host, "_HASH", "#", "_BANG", "!"));
    }

    /**
     * Reads a file as the keepalived of a host would.
     *
     * @throws IllegalArgumentException if a file cannot be read or expanded
     */
    static Preprocessor run(HostFiles files, Path file, String host) {
        Preprocessor result = new Preprocessor(files, host);
        result.read(file, 0);
        return result;
    }

    List<Line> lines() {
        return lines;
    }

    /** The hosts in conditions. */
    Set<String> namedHosts() {
        return namedHosts;
    }

    /** The includes that match no file. */
    List<Line> emptyIncludes() {
        return emptyIncludes;
    }

    List<Line> absoluteIncludes() {
        return absoluteIncludes;
    }

    private void read(Path file, int depth) {
        try {
            LineNumberReader rest = new LineNumberReader(new StringReader(files.readConfiguration(file)));
            for (String text = rest.readLine(); text != null; text = rest.readLine()) {
                expand(new Line(file, rest.getLineNumber(), withContinuation(text, rest)), depth);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + IoErrors.reason(e), e);
        }
    }

    /** Returns one line, or all lines of a definition, without comments. */
    private static String withContinuation(String first, BufferedReader rest) throws IOException {
        StringBuilder text = new StringBuilder(Tokenizer.stripComment(first));
        boolean isDefinition = DEFINITION.matcher(text).find();
        while (isDefinition && text.charAt(text.length() - 1) == '\\') {
            String next = rest.readLine();
            if (next == null) {
                break;
            }
            text.setCharAt(text.length() - 1, '\n');
            text.append(Tokenizer.stripComment(next));
        }
        return text.toString();
    }

    private void expand(Line line, int depth) throws IOException {
        checkLimits(line, line.text(), depth);
        if (line.text().isEmpty()) {
            return;
        }
        Matcher condition = CONDITION.matcher(line.text());
        Matcher definition = DEFINITION.matcher(line.text());
        if (condition.matches()) {
            namedHosts.add(condition.group(2));
            if (condition.group(2).equals(host) == condition.group(1).isEmpty()) {
                expand(line.withText(condition.group(3)), depth + 1);
            }
        } else if (definition.matches()) {
            variables.put(definition.group(1), definition.group(2).strip());
        } else {
            substitute(line, depth);
        }
    }

    private void substitute(Line line, int depth) throws IOException {
        variables.put("_PWD", line.file().toAbsolutePath().resolveSibling("").toString());
        String text = VARIABLE.matcher(line.text()).replaceAll(it -> {
            String value = variables.getOrDefault(it.group(it.group(1) == null ? 2 : 1), it.group());
            checkLimits(line, value, depth);
            return Matcher.quoteReplacement(value);
        });
        if (!text.equals(line.text())) {
            for (String part : Splitter.on('\n').split(text)) {
                expand(line.withText(part), depth + 1);
            }
            return;
        }
        Limit.LINE_LENGTH.check(text.length(), line.place());
        // Each line has at least one word, and the lines alone could fill the heap before their words are counted.
        Limit.WORDS.check(++lineCount, line.place());
        Matcher include = INCLUDE.matcher(text);
        if (include.matches()) {
            include(line, include.group(1), depth);
        } else if (text.startsWith("~")) {
            throw new IllegalArgumentException(
                    line.place() + ": ~SEQ and ~LST are not expanded. Write their lines into a copy of the file");
        } else {
            lines.add(line);
        }
    }

    private void include(Line line, String pattern, int depth) throws IOException {
        List<Path> found = files.glob(line.file().resolveSibling(pattern));
        if (found.isEmpty()) {
            emptyIncludes.add(line);
        } else if (pattern.startsWith("/")) {
            absoluteIncludes.add(line);
        }
        found.forEach(file -> read(file, depth + 1));
    }

    private void checkLimits(Line line, String added, int depth) {
        characters += added.length() + 1;
        if (depth > MAX_DEPTH || characters > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    line.place() + " expands endlessly, or beyond 4 MiB: a file or variable must not contain itself");
        }
    }
}
