package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.value.SharedSecrets;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Placement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** docs/reference/configuration.md agrees with the code that reads the file. */
class DocumentationTest {
    private static final ServerId FLIP = new ServerId("flip");
    private static final ServerId FLIP1 = new ServerId("flip1");
    private static final ServerId FLIP2 = new ServerId("flip2");

    private final String documentation = Fixtures.text(
            Path.of(System.getProperty("flip.repository", "../..")).resolve("docs/reference/configuration.md"));

    @Test
    void theExampleIsTheShippedFile() {
        String shipped = Fixtures.text(
                Path.of(System.getProperty("flip.repository", "../..")).resolve("config/flip.json"));

        assertThat(documentation).contains("```json\n" + shipped + "```");
    }

    @Test
    void theSafeConfigurationComesFirstAndHasNoProblem() {
        int start = documentation.indexOf("```json\n") + "```json\n".length();
        String safe = documentation.substring(start, documentation.indexOf("```", start));

        assertThat(Fixtures.problems(safe.replace("(what `flip key generate` prints)", SharedSecrets.random())))
                .isEmpty();
        assertThat(Guarantees.of(Fixtures.clusterSpec(safe)).sentences())
                .anyMatch(line -> line.startsWith("ip: no split brain"))
                .noneMatch(line -> line.contains("for as long as the network partition lasts"));
    }

    @Test
    void theGuaranteesShownAreTheOnesPrinted() {
        ClusterSpec clusterSpec = Fixtures.clusterSpec(Fixtures.documented());

        assertThat(documentation)
                .contains(String.join("\n", Guarantees.of(clusterSpec).sentences()) + "\n");
    }

    @Test
    void theReportShownIsTheOnePrinted() {
        String report = Fixtures.read(Fixtures.resource("config/bad/eight-mistakes.json"), false)
                .report()
                .replace("eight-mistakes.json", "flip.json");

        for (String key : List.of("$.quorum", "$.ping_timout")) {
            String problem = List.of(report.split("\n\n")).stream()
                    .filter(paragraph -> paragraph.contains("  " + key + "\n"))
                    .findFirst()
                    .orElseThrow();
            assertThat(documentation).contains(problem.stripTrailing());
        }
    }

    @Test
    void theDocumentedDataAreOnTheDocumentedServers() {
        assertThat(owners("192.168.0.1", FLIP, FLIP1, FLIP2)).containsExactly(FLIP1);
        assertThat(owners("192.168.0.2", FLIP, FLIP1, FLIP2)).containsExactly(FLIP);

        assertThat(owners("192.168.0.1", FLIP, FLIP2)).containsExactly(FLIP);
        assertThat(owners("192.168.0.2", FLIP, FLIP2)).containsExactly(FLIP);

        assertThat(owners("192.168.0.1", FLIP1, FLIP2)).containsExactly(FLIP1);
        assertThat(owners("192.168.0.2", FLIP1, FLIP2)).containsExactly(FLIP1);

        assertThat(owners("192.168.0.1", FLIP2)).isEmpty();
    }

    private static ImmutableList<ServerId> owners(String datum, ServerId... up) {
        ClusterSpec clusterSpec = Fixtures.clusterSpec(Fixtures.documented());
        ImmutableSortedSet<ServerId> alive = ImmutableSortedSet.copyOf(up);
        ImmutableSortedMap.Builder<ServerId, ServerState> serverStates = ImmutableSortedMap.naturalOrder();
        for (ServerId id : clusterSpec.configuration().roster().ids()) {
            ServerState.State state = alive.contains(id) ? ServerState.State.UP : ServerState.State.DOWN;
            serverStates.put(id, new ServerState(new Incarnation(1, 1), state, true));
        }
        View view = new View(
                1,
                1,
                1,
                new ConfigVersion(0, clusterSpec.configuration().digest()),
                Duration.ofMillis(1875),
                2,
                serverStates.buildOrThrow(),
                ImmutableSortedSet.of());
        SystemSpec ip = Objects.requireNonNull(clusterSpec.systems().get("ip"));
        return Objects.requireNonNull(Placement.of(ip, view).get(datum));
    }
}
