package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The everyday commands of docs/guides/changes.md, on real addresses. */
@NeedsNamespaces
class EverydayTest {
    private static final String THIRD = "192.168.0.3";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private ClusterFile file = ClusterFile.bare(Timings.TOLERANT);

    @BeforeEach
    void start() {
        List<String> hosts = List.of("flip", "flip1", "flip2");
        file = fixture.cluster(
                hosts,
                List.of(FIRST, SECOND, THIRD),
                all -> ClusterFile.documented(all, Timings.TOLERANT).policy("stop"));
        fixture.agents().startAll();
        awaitOwners("flip1", "flip", "");
        hosts.forEach(
                host -> fixture.awaitStatus(host, status -> status.problems().isEmpty()));
    }

    private void awaitOwners(String first, String second, String third) {
        fixture.awaitTable(Map.of(FIRST, first, SECOND, second, THIRD, third));
    }

    private String flip(String line) {
        String answer = fixture.ask("flip2", line.split(" "));
        System.out.print("$ flip " + line + "\n" + answer);
        return answer;
    }

    @Test
    void ordersAreKeptUndoneAndExplained() {
        long begun = System.nanoTime();

        assertThat(flip("drain flip1 --reason kernel")).contains("flip undrain flip1");
        awaitOwners("flip", "flip", "");
        assertThat(flip("why ip " + FIRST)).contains("drained", "kernel");
        assertThat(fixture.refused("flip", "drain", "flip")).contains("no other server is ready");
        assertThat(fixture.refused("flip", "move", "ip", FIRST, "flip1")).contains("it is drained");
        assertThat(fixture.refused("flip", "drain", "web9")).contains("there is no server web9");
        flip("undrain flip1");
        awaitOwners("flip1", "flip", "");

        assertThat(flip("move " + SECOND + " flip1 --dry-run")).contains("would move from flip to flip1");
        long drained = System.nanoTime();
        flip("drain flip1 ip --for 4s");
        fixture.awaitTimeline(it -> it.since(drained).stream()
                .anyMatch(change -> change.present() && change.host().equals("flip")));
        awaitOwners("flip1", "flip", "");

        flip("pause");
        assertThat(flip("move ip " + SECOND + " flip1")).contains("after `flip resume`");
        fixture.awaitProblem("flip", "paused");
        fixture.assertNothingMovesFor(Duration.ofSeconds(1));
        flip("resume");
        awaitOwners("flip1", "flip1", "");

        List<String> hosts = file.serverIds();
        hosts.forEach(fixture::crash);
        hosts.forEach(fixture::bootAndStart);
        awaitOwners("flip1", "flip1", "");
        fixture.awaitStatus("flip2", status -> status.problems().isEmpty());
        flip("failback ip " + SECOND);
        awaitOwners("flip1", "flip", "");
        fixture.assertNeverOnTwoSince(begun);

        fixture.crash("flip");
        fixture.crash("flip1");
        fixture.awaitStatus("flip2", status -> !status.leased());
        assertThat(fixture.refused("flip2", "pause")).contains("no quorum: 1 of 3 voters reached");
    }

    /** A new kernel lease does not protect the address yet. */
    @Test
    @Tag("extras")
    void settingsThatChangeInAPauseAreShownAsPending() throws IOException {
        ClusterFile changed = file.copy().driver("ip_driver");
        changed.system("ip").addProperty("kernel_lease", true);
        Path next = Files.writeString(
                fixture.agents().folder().resolve("next.json"), changed.json().toString());
        flip("pause");

        String answer = flip("apply " + next + " --yes");

        assertThat(answer).contains("keep their old settings until `flip resume`");
        fixture.awaitProblem("flip1", FIRST + " is still held here with its old settings");
        fixture.awaitStatus("flip1", status -> status.kernelLease("ip").equals("unknown"));
        flip("resume");
        fixture.awaitStatus("flip1", status -> status.kernelLease("ip").equals("nftables"));
        fixture.awaitStatus("flip1", status -> status.problems().isEmpty());
    }

    @Test
    @Tag("extras")
    void aStaleFileTakesNoAddressAway() throws IOException {
        long begun = System.nanoTime();
        assertThat(JsonParser.parseString(flip("data add " + THIRD + " --json"))
                        .getAsJsonObject()
                        .get("undo")
                        .getAsString())
                .isEqualTo("flip data remove ip " + THIRD);
        awaitOwners("flip1", "flip", "flip1");

        ClusterFile stale = file.copy();
        fixture.agents().reload("flip", stale);
        fixture.awaitLogLine(Pattern.compile("differs from the active configuration.*flip apply"), "flip");
        assertThat(fixture.lab().timeline().since(begun)).hasSize(1);

        fixture.ask("flip", "config", "--save");
        assertThat(fixture.ask("flip", "status")).doesNotContain("config_drift");
        Path saved = fixture.agents().folder().resolve("flip.json");
        assertThat(Files.readString(saved)).contains(THIRD, "the key of the laboratory");

        String old = fixture.agents().folder().resolve("flip1.json").toString();
        assertThat(flip("apply " + old + " --dry-run --force")).contains(THIRD);
        flip("apply " + old + " --force");
        awaitOwners("flip1", "flip", "");
    }

    /** Pings are short, and still arrive. The server keeps its lease, and the former configuration. */
    @Test
    @Tag("extras")
    void aChangeIsNotCompleteWhileAServerHasNotHeardOfIt() {
        Netns deaf = fixture.host("flip1").namespace();
        deaf.run(
                "nft",
                "add table ip deaf { chain in { type filter hook input priority 0;"
                        + " udp dport 2200 ip length > 160 drop; tcp dport 2200 drop; }; }");

        Command.Result result =
                Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip", "data", "remove", "ip", FIRST));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("flip1 may still be using the previous configuration");
        fixture.awaitProblem("flip", "flip1 has not carried out the cluster's latest decision");
        fixture.awaitProblem("flip1", "flip1 has not received the cluster's latest decision");
        Command.Result paused = Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip", "pause"));
        assertThat(paused.exitCode()).isEqualTo(2);
        assertThat(paused.output()).contains("flip1 may still be using the previous configuration");
        deaf.run("nft", "delete table ip deaf");
        flip("resume");
        fixture.awaitStatus("flip", status -> status.problems().isEmpty());
        assertThat(fixture.lab().timeline().holders(FIRST)).isEmpty();
    }
}
