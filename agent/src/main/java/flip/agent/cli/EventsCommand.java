package flip.agent.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import flip.agent.api.EventRecord;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.SourcePosition;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows what happened. */
@Command(
        name = "events",
        description = {
            "Shows what happened, in order: health, votes, moves and scripts.",
            "The agent of this host is asked. It remembers some thousand events, also after a restart. While it does not run, read the file `events` in its data_dir."
        },
        exitCodeList = {"0:The events are shown.", "3:No agent answers."},
        footer = {"  flip events --since 1h", "  flip events --follow --json"})
final class EventsCommand implements Callable<Integer> {
    private static final long FOLLOW_PERIOD_MS = 250;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for more, until interrupted.")
    private boolean follow;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Leave out what is older, as in 10min, 1h or 2d.")
    private Optional<String> since = Optional.empty();

    @Option(names = "--json", description = "Print each event as a line of JSON.")
    private boolean json;

    @Mixin private AdminClient client = new AdminClient();

    private long lastId;

    @Override
    public Integer call() throws CliException, InterruptedException {
        Instant from = from();
        printNew(from);
        boolean answered = true;
        while (follow && !spec.commandLine().getOut().checkError()) {
            Thread.sleep(FOLLOW_PERIOD_MS);
            try {
                printNew(from);
                answered = true;
            } catch (CliException e) {
                if (answered) { // Once. The agent may be restarting.
                    spec.commandLine().getErr().printf("flip: %s%n", e.getMessage()).flush();
                }
                answered = false;
            }
        }
        return 0;
    }

    private Instant from() throws CliException {
        if (since.isEmpty()) {
            return Instant.MIN;
        }
        return Instant.now()
                .minus(
                        Durations.of(new Json.TextNode(SourcePosition.WHOLE, since.get()))
                                .orElseThrow(
                                        () ->
                                                new CliException(
                                                        ExitCode.USAGE,
                                                        "--since needs a duration of at most 30 days, such as 10min or 1h, not "
                                                                + since.get())));
    }

    private void printNew(Instant from) throws CliException {
        Gson gson = new GsonBuilder().disableHtmlEscaping().create();
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS")
                        .withZone(ZoneId.systemDefault());
        EventRecord[] events;
        do {
            events =
                    client.get("/v1/events?after=" + lastId)
                            .as(text -> gson.fromJson(text, EventRecord[].class));
            for (EventRecord event : events) {
                lastId = event.id();
                Instant time = Instant.parse(event.time());
                if (time.isAfter(from)) {
                    spec.commandLine()
                            .getOut()
                            .println(
                                    json
                                            ? gson.toJson(event)
                                            : "%s  %-7s  %s"
                                                    .formatted(
                                                            format.format(time),
                                                            event.code().label(),
                                                            event.message()));
                }
            }
        } while (events.length > 0);
    }
}
