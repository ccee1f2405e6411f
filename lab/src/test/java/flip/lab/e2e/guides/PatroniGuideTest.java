package flip.lab.e2e.guides;

import static flip.lab.e2e.PatroniCluster.ADDRESS;
import static flip.lab.e2e.PatroniCluster.partnerOf;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.PatroniCluster;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the file of the Patroni guide beside Debian's Patroni and etcd, while a client writes through the address. */
@NeedsNamespaces
@Tag("long")
class PatroniGuideTest {
    /** Prints the number of each write that the database has acknowledged. */
    private static final String WRITER = """
            n=0
            while sleep 0.05; do
                n=$((n + 1))
                timeout 3 psql -Xq -h %s -U postgres -c "INSERT INTO writes VALUES ($n)" 2>/dev/null && echo $n
            done
            """.formatted(ADDRESS);

    private static final int WRITES_AFTER_EACH_STEP = 10;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressFollowsTheLeaderAndNoAcknowledgedWriteIsLost() {
        long begun = System.nanoTime();
        fixture.cluster(PatroniCluster.SERVERS, List.of(ADDRESS), _ -> PatroniCluster.flipFile());
        try (PatroniCluster patroni = new PatroniCluster(fixture.lab().hosts())) {
            String first = patroni.startAll();
            String second = partnerOf(first);
            fixture.agents().startAll();
            fixture.awaitAnswer(ADDRESS, first);
            query("CREATE TABLE writes (n int PRIMARY KEY)");
            Daemon writer = Daemon.start(
                    client(),
                    List.of("sh", "-c", WRITER),
                    Map.of(),
                    fixture.agents().folder().resolve("writer.log"));
            awaitHealthyOn(first, patroni, writer);

            patroni.switchOverTo(second);
            awaitHealthyOn(second, patroni, writer);

            fixture.crash(second);
            awaitWritesOn(first, writer);
            fixture.bootAndStart(second);
            patroni.start(second);
            awaitHealthyOn(first, patroni, writer);

            fixture.segment().pullCable(fixture.host(first));
            awaitWritesOn(second, writer);
            fixture.segment().plugCable(fixture.host(first));
            awaitHealthyOn(second, patroni, writer);

            // flip never sees this server as a replica, so it has only Patroni's word that its data are current.
            stopAgent(second);
            patroni.switchOverTo(first);
            awaitWritesOn(first, writer);
            patroni.awaitReplication();
            patroni.switchOverTo(second);
            fixture.awaitTable(Map.of(ADDRESS, ""));
            fixture.agents().start(second);
            awaitHealthyOn(second, patroni, writer);

            fixture.assertNeverOnTwoSince(begun);
        }
    }

    private void stopAgent(String server) {
        Daemon agent = fixture.agents().agent(server);
        agent.signal(Daemon.TERM);
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
    }

    private void awaitHealthyOn(String leader, PatroniCluster patroni, Daemon writer) {
        assertThat(patroni.awaitReplication()).isEqualTo(leader);
        fixture.awaitStatus("arbiter", status -> status.verdict().equals("healthy"));
        awaitWritesOn(leader, writer);
    }

    /** Waits until the client writes to this server, which must also have all that was acknowledged before. */
    private void awaitWritesOn(String leader, Daemon writer) {
        fixture.awaitTable(Map.of(ADDRESS, leader));
        int before = writer.lines().size();
        await("writes to " + leader)
                .atMost(TIMEOUT)
                .until(() -> writer.lines().size() >= before + WRITES_AFTER_EACH_STEP);

        Set<String> lost = new HashSet<>(writer.lines());
        query("TABLE writes").lines().forEach(lost::remove);
        assertThat(lost).as("acknowledged writes that %s lacks", leader).isEmpty();
    }

    private String query(String sql) {
        return client().namespace().run("psql", "-XAtq", "-h", ADDRESS, "-U", "postgres", "-c", sql);
    }

    private Host client() {
        return fixture.lab().hosts().client();
    }
}
