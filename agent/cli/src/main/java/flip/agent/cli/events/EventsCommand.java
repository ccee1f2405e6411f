package flip.agent.cli.events;

import com.google.common.base.Ascii;
import com.google.common.collect.Range;
import com.google.gson.JsonObject;
import flip.agent.api.ApiJson;
import flip.agent.api.EventCode;
import flip.agent.api.EventRecord;
import flip.agent.api.Failover;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows what happened. */
@Command(
        name = "events",
        description = {
            "Shows what happened, oldest first: failovers with their cause and downtime, changes of"
                    + " health, operators' commands, and failures.",
            "The events come from the agent on this host, which keeps a few thousand of them, even"
                    + " across a restart. If the agent is not running, read the file `events` in its data_dir."
        },
        exitCodeList = {"0:The events are shown.", "1:There is no such server or system.", "3:No agent answers."},
        footer = {
            "  flip events --since 1h",
            "  flip events --since 03:00 --until 03:30 --details",
            "  flip events 10.0.0.50",
            "  flip events --follow --json"
        })
public final class EventsCommand implements Callable<Integer> {
    private static final long FOLLOW_PERIOD_MS = 250;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new events until interrupted.")
    private boolean follow;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show only events since this time, such as 10min, 2d, 03:15, or '2026-12-25 03:15'.")
    private Optional<String> since = Optional.empty();

    @Option(names = "--until", paramLabel = "TIME", description = "Show only events up to this time.")
    private Optional<String> until = Optional.empty();

    @Option(
            names = "--details",
            description = "Also show the cluster's votes and decisions, the runs of scripts, and the code of each"
                    + " event.")
    private boolean details;

    @Mixin
    private EventFilter filter = new EventFilter();

    @Option(names = "--json", description = "Print each event as a line of JSON.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    private long lastId;
    private final Set<String> unknownCodes = new HashSet<>();
    private boolean printed;

    /** Date and zone of the last event on a terminal. */
    private String day = "";

    @Override
    public Integer call() throws CliException, InterruptedException {
        Range<Instant> period = period();
        printNew(period);
        if (!printed && !follow && !json) {
            Optional<String> unknown = filter.unknownName(client.status());
            if (unknown.isPresent()) {
                throw new CliException(ExitCode.FAILED, unknown.get());
            }
            spec.commandLine().getErr().println("flip: no event matches" + (details ? "" : "; --details shows more"));
        }
        boolean answered = true;
        while (follow && !spec.commandLine().getOut().checkError()) {
            Thread.sleep(FOLLOW_PERIOD_MS);
            try {
                printNew(period);
                answered = true;
            } catch (CliException e) {
                if (answered) { // The agent may be restarting, so the error is shown only once.
                    spec.commandLine()
                            .getErr()
                            .printf("flip: %s%n", e.getMessage())
                            .flush();
                }
                answered = false;
            }
        }
        return 0;
    }

    private Range<Instant> period() throws CliException {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        ZonedDateTime dayStart = now.minusDays(1);
        Instant from = Instant.MIN;
        if (since.isPresent()) {
            dayStart = TimeText.parse("--since", since.get(), now, dayStart);
            from = dayStart.toInstant();
        }
        if (until.isEmpty()) {
            return Range.atLeast(from);
        }
        if (follow) {
            throw new CliException(ExitCode.USAGE, "give either --follow or --until");
        }
        Instant to = TimeText.parse("--until", until.get(), now, dayStart).toInstant();
        if (to.isBefore(from)) {
            throw new CliException(ExitCode.USAGE, "--until is before --since: swap them");
        }
        return Range.closed(from, to);
    }

    private void printNew(Range<Instant> period) throws CliException {
        while (true) {
            long before = lastId;
            List<EventRecord> events = client.get("/v1/events?after=" + lastId).as(this::readKnown);
            if (lastId == before) {
                return;
            }
            int columns = Terminal.columns();
            List<Failover> failovers = filter.datum().isPresent() ? WhyCommand.failovers(client) : List.of();
            for (EventRecord event : events) {
                if ((details || !event.code().isDetail())
                        && period.contains(Instant.parse(event.time()))
                        && filter.matches(event, failovers)) {
                    spec.commandLine().getOut().println(json ? ApiJson.writeLine(event) : text(event, columns));
                    printed = true;
                }
            }
        }
    }

    /** Reads the next events, and notes the last id. A newer agent may have codes that are not known here. */
    private List<EventRecord> readKnown(String answer) {
        List<EventRecord> known = new ArrayList<>();
        for (JsonObject item : ApiJson.read(answer, JsonObject[].class)) {
            Head head = ApiJson.read(item.toString(), Head.class);
            lastId = head.id();
            if (Stream.of(EventCode.values()).anyMatch(it -> it.label().equals(head.code()))) {
                known.add(ApiJson.read(item.toString(), EventRecord.class));
            } else if (unknownCodes.add(head.code())) {
                spec.commandLine()
                        .getErr()
                        .println("flip: the agent is newer than this command, so its "
                                + head.code()
                                + " events are left out");
            }
        }
        return known;
    }

    /** The part of an event that every version can read. */
    private record Head(long id, String code) {}

    /**
     * In a pipe each event is one line. A terminal gets the date only when it changes, which leaves room for the text.
     */
    String text(EventRecord event, int columns) {
        String severity =
                "  %-7s  ".formatted(Ascii.toLowerCase(event.severity().name()));
        if (columns == Terminal.UNBOUNDED) {
            return TimeText.format(event.time())
                    + severity
                    + (details ? "%-20s  ".formatted(event.code().label()) : "")
                    + event.message();
        }
        String before = day;
        day = TimeText.day(event.time());
        String message = event.message() + (details ? " [" + event.code().label() + "]" : "");
        return (day.equals(before) ? "" : day + "\n")
                + Terminal.labeled(TimeText.timeOfDay(event.time()) + severity, message, columns);
    }
}
