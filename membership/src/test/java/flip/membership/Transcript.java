package flip.membership;

import static java.util.stream.Collectors.joining;

import flip.membership.protocol.Change;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A conversation of servers in words. Each line has the milliseconds since the start, the server that speaks, those
 * that it speaks to, and what it says. A line without listeners says what the server does.
 */
final class Transcript {
    private record Line(String at, String from, List<String> to, String words) {
        @Override
        public String toString() {
            String who = to.isEmpty() ? from : from + " to " + String.join(", ", to);
            return at + "  " + who + ": " + words;
        }
    }

    private final Moment began;
    private final List<Line> lines = new ArrayList<>();
    private Set<Class<?>> omitted = Set.of();

    Transcript(Moment began) {
        this.began = began;
    }

    /** Leaves out pings, their answers and relays. */
    Transcript withoutProbes() {
        omitted = Set.of(Message.Ping.class, Message.Ack.class, Message.Relay.class);
        return this;
    }

    void said(Moment now, InFlightMessage letter, boolean arrives) {
        if (omitted.contains(letter.body().getClass())) {
            return;
        }
        String words = words(letter.body(), letter.to()) + (arrives ? "" : " (lost)");
        for (Line line : lines) {
            if (line.at().equals(at(now))
                    && line.from().equals(letter.from())
                    && !line.to().isEmpty()
                    && line.words().equals(words)) {
                if (!line.to().contains(letter.to())) {
                    line.to().add(letter.to());
                }
                return;
            }
        }
        lines.add(new Line(at(now), letter.from(), new ArrayList<>(List.of(letter.to())), words));
    }

    void followed(Moment now, String server, Notice notice) {
        String words = words(notice);
        if (!words.isEmpty()) {
            lines.add(new Line(at(now), server, List.of(), words));
        }
    }

    private String at(Moment now) {
        return String.format(Locale.ROOT, "%5.1f", now.since(began).toNanos() / 1e6);
    }

    /** Words for a notice. Empty if the messages say the same, or if it is for operators only. */
    private static String words(Notice notice) {
        if (notice instanceof Notice.Installed installed) {
            return "acts on view " + words(installed.view());
        } else if (notice instanceof Notice.IncarnationStarted started) {
            return "begins incarnation "
                    + started.incarnation()
                    + ", wants "
                    + started.wants().name().toLowerCase(Locale.ROOT);
        } else if (notice instanceof Notice.Suspected suspected) {
            return "suspects " + suspected.server();
        }
        String sentence = notice.sentence();
        if (sentence.startsWith("lease held")) {
            return "has a lease";
        } else if (sentence.startsWith("no lease")) {
            return "has no lease any more";
        } else if (sentence.endsWith("no longer suspected")) {
            return "reaches " + sentence.substring(0, sentence.indexOf(' ')) + " again";
        }
        return sentence.startsWith("this server releases everything") ? "releases everything" : "";
    }

    private static String words(Message.Body body, String to) {
        return switch (body) {
            case Message.Ping _ -> "are you there?";
            case Message.Ack ack ->
                ack.grant().isGranted()
                        ? "yes, and you have my grant for "
                                + ack.grant().length().toMillis() + " ms"
                        : "yes";
            case Message.Relay relay -> {
                String words = words(relay.inner().body(), to);
                yield relay.target().value().equals(to)
                        ? "from " + relay.inner().header().sender() + ": " + words
                        : "pass on to " + relay.target() + ": " + words;
            }
            case Message.Prepare prepare ->
                "promise ballot "
                        + prepare.round().ballot()
                        + (prepare.changes().isEmpty() ? "" : "; shall " + changes(prepare) + "?");
            case Message.Promised promised ->
                "promised" + promised.votes().stream().map(Transcript::words).collect(joining());
            case Message.Accept accept -> "accept view " + words(accept.view());
            case Message.Accepted _ -> "accepted";
            case Message.Refused refused -> "refused, since I promised ballot " + refused.promised();
            case Message.Chosen chosen -> "view " + chosen.view().epoch() + " is chosen";
            case Message.ViewWanted _ -> "which view do you know?";
            case Message.ConfigurationWanted wanted ->
                "send me configuration " + wanted.configVersion().version();
            case Message.ConfigurationOffered offered ->
                "here is configuration " + offered.configVersion().version();
            case Message.RecoveryAsked asked -> {
                String lost = asked.recovery().lost().toString();
                yield asked.ordered() ? "go on without " + lost : "shall we go on without " + lost + "?";
            }
            case Message.RecoveryAnswered answered ->
                answered.refusal().isEmpty() ? "yes" : "no: " + answered.refusal();
            default -> body.toString();
        };
    }

    private static String changes(Message.Prepare prepare) {
        return prepare.changes().stream().map(Transcript::words).collect(joining(", "));
    }

    private static String words(Change change) {
        return switch (change) {
            case Change.Up up -> up.server() + " come up as " + up.incarnation().number();
            case Change.Down down -> down.server() + " go down";
            case Change.Out out -> out.server() + " go out";
            case Change.Admit admit -> "the new disk of " + admit.server() + " be let in";
            case Change.Configure configure ->
                "configuration " + configure.configVersion().version() + " come into force";
            case Change.Form _ -> "we form a cluster";
            default -> change.toString();
        };
    }

    private static String words(Vote vote) {
        if (vote instanceof Vote.NotYet notYet) {
            return ", not yet: " + reason(notYet.reason());
        }
        return vote instanceof Vote.Opposed opposed ? ", no: " + reason(opposed.reason()) : ", yes";
    }

    private static String reason(Enum<?> reason) {
        return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String words(View view) {
        return view.epoch()
                + " ("
                + view.serverStates().entrySet().stream()
                        .map(entry -> entry.getKey() + " "
                                + Files.word(entry.getValue().state()))
                        .collect(joining(", "))
                + (view.configVersion().version() > 1
                        ? "; configuration " + view.configVersion().version()
                        : "")
                + ")";
    }

    /** Returns all lines. */
    @Override
    public String toString() {
        return lines.stream().map(line -> line + "\n").collect(joining());
    }
}
