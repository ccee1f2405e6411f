package flip.agent.cli.migrate;

import com.google.common.primitives.Ints;
import flip.agent.os.TextSanitizer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The priorities that the operator gives, as options or on a terminal. */
final class PriorityOptions implements Priorities.Source {
    private final BufferedReader in;
    private final BooleanSupplier isTerminal;
    private final Set<String> validKeys = new TreeSet<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--priority",
            paramLabel = "NAME=NUMBER",
            description =
                    "The VRRP priority of a router whose file is not given. NAME:INSTANCE=NUMBER is for one instance or sync group.")
    private Map<String, Integer> priorities = new LinkedHashMap<>();

    PriorityOptions(InputStream in, BooleanSupplier isTerminal) {
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.isTerminal = isTerminal;
    }

    @Override
    public Optional<Integer> given(String router, String instance) {
        List<String> keys = List.of(router + ":" + instance, router);
        validKeys.addAll(keys);
        return keys.stream().filter(priorities::containsKey).findFirst().map(priorities::get);
    }

    @Override
    public Optional<Integer> ask(String question) {
        while (isTerminal.getAsBoolean()) {
            PrintWriter err = spec.commandLine().getErr();
            err.print(TextSanitizer.printableJson(question) + " [1 to 255, or Enter for a guess] ");
            err.flush();
            String answer = readLine();
            Optional<Integer> priority =
                    Optional.ofNullable(Ints.tryParse(answer)).filter(PriorityOptions::isPriority);
            if (answer.isEmpty() || priority.isPresent()) {
                return priority;
            }
        }
        return Optional.empty();
    }

    /**
     * Checks the options after the translation.
     *
     * @throws IllegalArgumentException if one was not used, or is out of range
     */
    void verify() {
        priorities.forEach((key, value) -> {
            if (!validKeys.contains(key) || !isPriority(value)) {
                throw new IllegalArgumentException(
                        "--priority %s=%d needs a number from 1 to 255, and one of keepalived's routers: %s"
                                .formatted(key, value, validKeys));
            }
        });
    }

    private String readLine() {
        try {
            return Objects.toString(in.readLine(), "").strip();
        } catch (IOException e) {
            throw new IllegalArgumentException("the terminal cannot be read: use --priority", e);
        }
    }

    private static boolean isPriority(int value) {
        return value >= 1 && value <= VrrpGroup.OWNER_PRIORITY;
    }
}
