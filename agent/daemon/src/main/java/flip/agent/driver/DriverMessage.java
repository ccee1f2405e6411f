package flip.agent.driver;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import flip.agent.os.PercentEncoding;
import flip.agent.os.TextSanitizer;
import flip.membership.protocol.Message;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line from a driver (docs/reference/driver.md) or from the address watch (docs/reference/watch.md), and the
 * spelling of names in lines.
 */
public sealed interface DriverMessage {
    /** The program is ready. The words say what it can do. */
    record Hello(long version, String words) implements DriverMessage {}

    /** A former process still has the lock. Its number is 0 if it is not certain. */
    record Waiting(long process) implements DriverMessage {}

    /**
     * Answer to the request with that number.
     *
     * @param rest what was asked for, or the reason why not
     */
    record Answer(long number, Verdict verdict, String rest) implements DriverMessage {
        /** Number that no request has. */
        private static final long OF_AGENT = 0;

        /** Makes an answer that the agent gives itself, because no process does. */
        static Answer ofAgent(Verdict verdict, String reason) {
            return new Answer(OF_AGENT, verdict, reason);
        }

        boolean isOfAgent() {
            return number == OF_AGENT;
        }

        public boolean ok() {
            return verdict == Verdict.OK;
        }
    }

    /** Result of a request. */
    enum Verdict {
        OK,
        FAILED,
        /** The lease that an {@code alive} needs has ended. */
        UNLEASED,
        /** No driver was asked. No message has this. */
        NOT_ASKED
    }

    /** The lease of a system has ended, and nothing of the system is held any more. */
    record Released(String system) implements DriverMessage {}

    /** The lease has ended, and this datum could not be released. */
    record Unreleased(String system, String datum, String reason) implements DriverMessage {}

    /** A renewal has not reached the kernel, which may have no rules that would silence the addresses. */
    record KernelLeaseFailed() implements DriverMessage {}

    /** The host has lost its kernel leases, or has them again. The word replaces that of the hello. */
    record KernelLeaseChanged(String word) implements DriverMessage {
        /** Returns the words of a hello with this change. */
        String applyTo(String words) {
            return (words.replaceAll("(^| )kernel_lease=\\S*", "") + " " + word).strip();
        }
    }

    /** Somebody else removed a datum from a driver. */
    record Lost(String system, String datum) implements DriverMessage {}

    /** So many connections are left on an address that lingers. */
    record Connections(String system, String datum, long count) implements DriverMessage {}

    /** The driver can or cannot make the firewall rules for lingering. The reason is empty if it can. */
    record Tracking(String failure) implements DriverMessage {}

    /** A job has ended for good. Its datum stays held. */
    record Finished(String system, String datum, String how) implements DriverMessage {}

    /** A held datum does not work any more. */
    record Failed(String system, String datum, String reason) implements DriverMessage {}

    /** The watch knows neighbours or clients that other servers should know. */
    record Contacts(String text) implements DriverMessage {}

    /** Another host claims an address. */
    record Rival(String system, String datum, String hardware) implements DriverMessage {}

    /** Answer to the question whether another host has an address: none has. */
    record Free(String system, String datum) implements DriverMessage {}

    /** Answer to the same question as {@link Free}: the host with that hardware address has. */
    record Used(String system, String datum, String hardware) implements DriverMessage {}

    /** Somebody removed an address that the watch observes. */
    record Gone(String system, String datum) implements DriverMessage {}

    /**
     * The watch has removed an address that the host with that hardware address claimed, because the agent did not
     * answer.
     */
    record Yielded(String system, String datum, String hardware) implements DriverMessage {}

    /** The watch asks whether the agent still works. */
    record Ping() implements DriverMessage {}

    /** The watch hears nobody on an interface. */
    record Deaf(String networkInterface, String reason) implements DriverMessage {}

    /** The watch hears again. */
    record Hears(String networkInterface) implements DriverMessage {}

    /** An interface or an address came, went, or was changed. */
    record Links() implements DriverMessage {}

    /** The watch has something to announce, and asks for how long it may. */
    record Lease() implements DriverMessage {}

    /** Answer of the watch to {@code echo}, which shows that it does not hang. */
    record Echo() implements DriverMessage {}

    /** Line that is in no protocol. */
    record Unknown(String line) implements DriverMessage {}

    /** Most characters of a driver's text that are shown. That is enough for a cause with a path, and its remedy. */
    int MAX_SHOWN_LENGTH = 500;

    /** Pattern of a list of contacts. */
    String CONTACTS = "[0-9a-f:., ]{1," + Message.Contacts.MAX_BYTES + "}";

    /** Pattern of one kind of line, and the message that such a line is. */
    record Syntax(Pattern pattern, Function<Matcher, DriverMessage> message) {
        private static Syntax of(String regex, Function<Matcher, DriverMessage> message) {
            return new Syntax(Pattern.compile(regex, Pattern.DOTALL), message);
        }
    }

    /** All kinds of lines. Numbers fit a long. */
    List<Syntax> ALL = List.of(
            Syntax.of(
                    "(\\d{1,18}) (ok|failed|unleased)(?: (.*))?",
                    line -> new Answer(number(line), Verdict.valueOf(Ascii.toUpperCase(line.group(2))), rest(line, 3))),
            Syntax.of("echo", line -> new Echo()),
            Syntax.of("lease", line -> new Lease()),
            Syntax.of("failed (\\S+) (\\S+) (.+)", line -> new Failed(name(line, 1), name(line, 2), line.group(3))),
            Syntax.of("contacts (" + CONTACTS + ")", line -> new Contacts(line.group(1))),
            Syntax.of("finished (\\S+) (\\S+) (.+)", line -> new Finished(name(line, 1), name(line, 2), line.group(3))),
            Syntax.of("links|addresses", line -> new Links()),
            Syntax.of("hello (\\d{1,9})(?: (.*))?", line -> new Hello(number(line), rest(line, 2))),
            Syntax.of("waiting (\\d{1,18})", line -> new Waiting(number(line))),
            Syntax.of("released (\\S+)", line -> new Released(name(line, 1))),
            Syntax.of(
                    "unreleased (\\S+) (\\S+)(?: (.*))?",
                    line -> new Unreleased(name(line, 1), name(line, 2), rest(line, 3))),
            Syntax.of(
                    "connections (\\S+) (\\S+) (\\d{1,18})",
                    line -> new Connections(name(line, 1), name(line, 2), Long.parseLong(line.group(3)))),
            Syntax.of("track (?:ok|failed (.+))", line -> new Tracking(rest(line, 1))),
            Syntax.of("lost (\\S+) (\\S+)", line -> new Lost(name(line, 1), name(line, 2))),
            Syntax.of(
                    "rival (\\S+) (\\S+) ([0-9a-f:]{17})",
                    line -> new Rival(name(line, 1), name(line, 2), line.group(3))),
            Syntax.of("free (\\S+) (\\S+)", line -> new Free(name(line, 1), name(line, 2))),
            Syntax.of(
                    "used (\\S+) (\\S+) ([0-9a-f:]{17})",
                    line -> new Used(name(line, 1), name(line, 2), line.group(3))),
            Syntax.of("gone (\\S+) (\\S+)", line -> new Gone(name(line, 1), name(line, 2))),
            Syntax.of(
                    "yielded (\\S+) (\\S+) ([0-9a-f:]{17})",
                    line -> new Yielded(name(line, 1), name(line, 2), line.group(3))),
            Syntax.of("refused renew \\S+ no kernel lease.*", line -> new KernelLeaseFailed()),
            Syntax.of("kernel_lease=(?:nftables|none)", line -> new KernelLeaseChanged(line.group())),
            Syntax.of("ping", line -> new Ping()),
            Syntax.of("deaf (\\S+)(?: (.*))?", line -> new Deaf(line.group(1), rest(line, 2))),
            Syntax.of("hears (\\S+)", line -> new Hears(line.group(1))));

    /** Message that a line means. The line may end with a carriage return. */
    static DriverMessage of(String received) {
        String line = received.endsWith("\r") ? received.substring(0, received.length() - 1) : received;
        for (Syntax syntax : ALL) {
            Matcher matcher = syntax.pattern().matcher(line);
            if (matcher.matches()) {
                return syntax.message().apply(matcher);
            }
        }
        return new Unknown(line);
    }

    private static long number(Matcher line) {
        return Long.parseLong(line.group(1));
    }

    private static String name(Matcher line, int group) {
        return PercentEncoding.decode(line.group(group));
    }

    private static String rest(Matcher line, int group) {
        return Strings.nullToEmpty(line.group(group));
    }

    /** Text for the log: short, and printable. */
    static String shown(String text) {
        return TextSanitizer.printable(text.substring(0, Math.min(text.length(), MAX_SHOWN_LENGTH)));
    }
}
