package flip.lab.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClientResponses;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three voters become five, and three others, while a client asks twenty addresses. */
@NeedsNamespaces
@RunsAlone("ten JVMs and a busy client: beside another cluster, a new agent starves, and loses its lease")
@Tag("extras")
class VoterChangeTest {
    private static final List<String> ADDRESSES =
            IntStream.rangeClosed(11, 30).mapToObj(it -> "192.168.0." + it).toList();

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final TreeSet<String> servers = new TreeSet<>(List.of("a", "b", "c"));

    @Test
    void noAnswerIsLostOnAnAddressThatStays() throws IOException {
        long begun = System.nanoTime();
        fixture.cluster(List.of("a", "b", "c", "d", "e", "f"), ADDRESSES, this::file);
        fixture.agents().startAll();
        awaitEven();

        add("d");
        add("e");
        awaitVoters(5, 3);
        remove("a");
        remove("b");
        add("f");
        remove("c");
        awaitVoters(3, 2);

        fixture.crash("d");
        servers.remove("d");
        awaitEven();
        fixture.assertNeverOnTwoSince(begun);
    }

    private ClusterFile file(Hosts hosts) {
        ClusterFile file = ClusterFile.bare(Timings.TOLERANT);
        servers.forEach(id -> file.server(hosts.server(id), true));
        file.addresses(ADDRESSES.toArray(String[]::new));
        return file.driver("ip_driver").policy("stop");
    }

    private void add(String id) throws IOException {
        Map<String, String> before = table();
        long from = System.nanoTime();
        String at = servers.last();

        fixture.ask(at, "server", "add", id, fixture.host(id).ip() + ":" + ClusterFile.PORT);
        fixture.ask(at, "config", "--save");
        String saved = Files.readString(fixture.agents().folder().resolve(at + ".json"));
        fixture.agents().start(id, id, ClusterFile.of(saved));
        servers.add(id);

        awaitEven();
        assertOnlyMoved(Maps.filterValues(table(), id::equals).keySet(), from);
        assertThat(table()).isNotEqualTo(before);
    }

    private void remove(String id) {
        Set<String> its = Maps.filterValues(table(), id::equals).keySet();
        long from = System.nanoTime();
        servers.remove(id);

        fixture.ask(servers.last(), "server", "remove", id, "--yes");
        awaitEven();
        fixture.agents().agent(id).signal(Daemon.TERM);
        assertThat(fixture.agents().agent(id).awaitEnd(ClusterExtension.TIMEOUT))
                .isTrue();

        assertOnlyMoved(its, from);
    }

    private void awaitVoters(int voters, int quorum) {
        JsonElement all = JsonParser.parseString("{need: %d, have: %d, voters: %2$d}".formatted(quorum, voters));
        fixture.awaitStatus(
                servers.last(), status -> status.json().get("quorum").equals(all));
    }

    private Map<String, String> table() {
        return fixture.lab().timeline().table(Set.copyOf(ADDRESSES));
    }

    /** Waits until the servers have all addresses, each its share, and until they answer. */
    private void awaitEven() {
        await().atMost(ClusterExtension.TIMEOUT).untilAsserted(() -> {
            List<String> owners = List.copyOf(table().values());
            int share = ADDRESSES.size() / servers.size();
            assertThat(owners).isSubsetOf(servers);
            assertThat(servers)
                    .allSatisfy(
                            it -> assertThat(Collections.frequency(owners, it)).isBetween(share, share + 1));
        });
        table().forEach(fixture::awaitAnswer);
    }

    private void assertOnlyMoved(Set<String> moved, long from) {
        long to = System.nanoTime();
        fixture.assertNothingMovesFor(Duration.ofSeconds(1)); // Late answers come in meanwhile.
        List<String> staying =
                ADDRESSES.stream().filter(it -> !moved.contains(it)).toList();
        assertThat(fixture.lab().timeline().since(from)).hasSize(2 * moved.size());

        // The client asks the addresses in their order, again and again.
        TreeMap<Long, String> asked = new TreeMap<>();
        for (String address : staying) {
            for (ClientResponses.Answer it : fixture.lab().answers().between(address, from, System.nanoTime())) {
                asked.put(it.askedAt(), address);
            }
        }
        List<String> answered = new ArrayList<>(asked.subMap(from, to).values());
        assertThat(answered).hasSizeGreaterThan(staying.size());
        int first = staying.indexOf(answered.get(0));
        for (int at = 0; at < answered.size(); at++) {
            assertThat(answered.get(at))
                    .as("answer %d of %d", at, answered.size())
                    .isEqualTo(staying.get((first + at) % staying.size()));
        }
        System.out.println(
                servers + ": " + moved.size() + " moved; the others gave all " + answered.size() + " answers");
    }
}
