package flip.membership.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Agreed statement of a server about a system: its fitness, or whom it has fenced.
 *
 * <p>A condition travels as an {@link Exclusion} from a group that cannot exist, because its name
 * begins with a dash. So earlier versions of flip agree to it, and do not act on it.
 *
 * @param word the word of a {@link Fitness}, or {@link #FENCED}
 * @param text the reason, or the incarnation that was fenced
 */
public record ServerCondition(ServerId server, String system, String word, String text) {
    /** Word of the condition that nobody has to wait for a fence any more. */
    public static final String FENCED = "fenced";

    /** Longest text in bytes. With the word, it must fit into the name of a group. */
    private static final int MAX_BYTES = 240;

    public ServerCondition {
        // Half of a character becomes a replacement character, which can be sent.
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        text = new String(bytes, 0, Math.min(bytes.length, MAX_BYTES), StandardCharsets.UTF_8);
    }

    /** Reads a condition; empty for a real exclusion. */
    public static Optional<ServerCondition> in(Exclusion entry) {
        String group = entry.group();
        int blank = group.indexOf(' ');
        return group.startsWith("-") && blank > 0
                ? Optional.of(
                        new ServerCondition(
                                entry.server(),
                                entry.system(),
                                group.substring(1, blank),
                                group.substring(blank + 1)))
                : Optional.empty();
    }

    /** The form in which a view has this condition. */
    public Exclusion entry() {
        return new Exclusion(server, system, "-" + word + " " + text);
    }

    /**
     * The fitness that this condition states. A condition about something else states no lack of
     * it.
     */
    public Fitness fitness() {
        return Arrays.stream(Fitness.values())
                .filter(it -> it.word().equals(word))
                .findFirst()
                .orElse(Fitness.FIT);
    }

    /** The text for readers on any server: it names the host that it speaks of. */
    public String reason() {
        return text.replace("this host", server.value());
    }

    /** Sentence for people. */
    public String sentence() {
        return server
                + switch (fitness()) {
                    case FIT -> " has ended a fence for ";
                    case FALLING -> " may become unfit for ";
                    case WAITING -> " waits for the failback of ";
                    case AVOIDED -> " is avoided for ";
                    case RISING -> " is not yet fit for ";
                    case UNFIT -> " is unfit for ";
                }
                + system
                + ": "
                + reason();
    }
}
