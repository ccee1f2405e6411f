package flip.agent.cli.events;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import flip.agent.api.EventRecord;
import flip.agent.api.Failover;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select events and failovers by their subject. */
final class EventFilter {
    @Option(names = "--server", paramLabel = "SERVER", description = "Show only what concerns this server.")
    private Optional<String> server = Optional.empty();

    @Option(names = "--system", paramLabel = "SYSTEM", description = "Show only what concerns this system.")
    private Optional<String> system = Optional.empty();

    @Parameters(
            paramLabel = "[SYSTEM] ADDRESS",
            arity = "0..2",
            hideParamSyntax = true,
            description = "Show only what concerns this address or job. Name the system too if several systems"
                    + " contain it.")
    private List<String> words = List.of();

    /** The address or job that is named. */
    Optional<String> datum() {
        return Streams.findLast(words.stream());
    }

    /** The system that is named, by its option or before the datum. */
    Optional<String> system() {
        return words.size() == 2 ? Optional.of(words.get(0)) : system;
    }

    boolean matches(Failover failover) {
        boolean isCutShort = failover.count() > failover.data().size();
        return matchesServer(Stream.concat(failover.from().stream(), failover.to().stream()))
                && system().map(failover.system()::equals).orElse(true)
                && (isCutShort || matchesDatum(failover.system(), failover.data().stream()));
    }

    /** The event of a failover names only its first datum, so the failover decides if it is given. */
    boolean matches(EventRecord event, List<Failover> failovers) {
        Map<String, String> fields = event.fields();
        for (Failover failover : failovers) {
            if (Long.toString(failover.id()).equals(fields.get("failover"))) {
                return matches(failover);
            }
        }
        String ofSystem = fields.getOrDefault("system", "");
        return matchesServer(values(fields, "server", "from", "to", "by").flatMap(Splitter.on(' ')::splitToStream))
                && system().map(ofSystem::equals).orElse(true)
                && matchesDatum(ofSystem, values(fields, "datum", "group"));
    }

    /** A problem that names no datum, such as a lost quorum, concerns all. */
    boolean matches(Problem problem) {
        Map<String, String> fields = problem.fields();
        return !fields.containsKey("datum") || matchesDatum(fields.getOrDefault("system", ""), values(fields, "datum"));
    }

    private boolean matchesServer(Stream<String> servers) {
        return server.isEmpty() || servers.anyMatch(server.get()::equals);
    }

    /** The name may have the system in front, and may lack the prefix length. */
    private boolean matchesDatum(String ofSystem, Stream<String> data) {
        return datum().isEmpty()
                || data.flatMap(id -> Stream.of(id, id.replaceFirst("/\\d+$", ""), ofSystem + "/" + id))
                        .anyMatch(datum().orElseThrow()::equals);
    }

    private static Stream<String> values(Map<String, String> fields, String... names) {
        return Stream.of(names).flatMap(name -> Stream.ofNullable(fields.get(name)));
    }

    /** Names a server or system that the cluster does not have now. Old events may still name it. */
    Optional<String> unknownName(StatusReport report) {
        return server.filter(it -> !report.servers().containsKey(it))
                .map(it -> "there is no server "
                        + it
                        + "; the servers are "
                        + report.servers().keySet())
                .or(() -> system().filter(it -> !report.systems().containsKey(it))
                        .map(it -> "there is no system "
                                + it
                                + "; the systems are "
                                + report.systems().keySet()));
    }
}
