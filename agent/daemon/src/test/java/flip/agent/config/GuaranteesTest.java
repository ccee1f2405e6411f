package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuaranteesTest {
    @Test
    void theDocumentedConfigurationHasTheseGuarantees() {
        assertThat(guarantees(Fixtures.documented()))
                .containsExactly(
                        "Nothing moves unless 2 of 3 voters agree;" + " any 1 voter can be lost.",
                        "Failover, when a server is lost: at most 1.875 s, on average 1.375 s,"
                                + " then two round trips and the alive script.",
                        "Planned stop of an agent: no wait, only the down script and then the alive" + " script.",
                        "How long two servers may hold one address or job of ip (freeze):",
                        "  the owner's host is lost, or no server reaches another: never",
                        "  the owner is cut off from the others: for the length of the partition",
                        "  the owner's agent is killed or hangs, but its host runs on: until"
                                + " `flip release` is run there, or its agent is started again",
                        "  the owner's down script fails: from 30 s after the move until the script" + " succeeds",
                        "Each server sends about 4 packets a second.");
    }

    @Test
    void underStopAServerThatIsCutOffReleasesEverything() {
        String text = Fixtures.documented().replace("\"shard\"", "\"shard\", \"no_quorum_policy\": \"stop\"");

        assertThat(guarantees(text))
                .contains(
                        "How long two servers may hold one address or job of ip (stop):",
                        "  the owner's host is lost: never",
                        "  no server reaches another: never, everything is released",
                        "  the owner is cut off from the others: never, if all its down scripts end"
                                + " within 281 ms, or within 375 ms if no alive script hangs",
                        "  the owner's down script fails: never, no other server takes over."
                                + " If the owner is also cut off, or its agent hangs: until the"
                                + " script succeeds")
                .noneMatch(sentence -> sentence.contains("for the length of the partition"));
    }

    @Test
    void theLimitOfScriptsAtATimeIsNamedWhereItMatters() {
        String many = IntStream.rangeClosed(1, 1025)
                .mapToObj(each -> "\"10.0.%d.%d\"".formatted(each / 256, each % 256))
                .collect(Collectors.joining(", "));
        String text = Fixtures.documented()
                .replace("\"shard\"", "\"shard\", \"no_quorum_policy\": \"stop\"")
                .replace("\"192.168.0.1\"", many);

        assertThat(guarantees(text))
                .contains("  the owner is cut off from the others: never, if all its down scripts,"
                        + " 1024 at a time, end within 281 ms, or within 375 ms if no alive"
                        + " script hangs");
    }

    @Test
    void aVoterThatIsCutOffKeepsItsLeaseIfTheOthersHaveNoQuorumWithoutIt() {
        String two = Fixtures.text(Fixtures.resource("config/good/two-servers.json"))
                .replace("\"data\"", "\"no_quorum_policy\": \"stop\", \"data\"");

        assertThat(guarantees(two)).contains("  no server reaches another: never, each voter keeps what it has");
    }

    @Test
    void anOwnerThatIsCutOffYieldsAddressesWhenItHearsTheOther() {
        String onEth0 = Fixtures.documented().replace("\"lo0\"", "\"eth0\"");
        String apart = "  the owner is cut off from the others: for the length of the partition";

        assertThat(guarantees(onEth0))
                .contains(apart + "; if ARP still passes, until it hears the other server announce");
        assertThat(guarantees(onEth0.replace("\"shard\"", "\"shard\", \"conflict\": \"defend\"")))
                .contains(apart);
        assertThat(guarantees(onEth0.replace("192.168.0.2", "a job").replace("ip_up", "job_up")))
                .contains(apart);
    }

    @Test
    void aDriverReleasesTheDataOfAKilledAgent() {
        String killed = "  the owner's agent is killed or hangs, but its host runs on: never, if its driver"
                + " releases everything within 375 ms. If the driver is killed, too: until `flip release` is"
                + " run there. If the driver hangs: until it is killed and `flip release` is"
                + " run";

        assertThat(guarantees(Fixtures.text(Fixtures.resource("config/good/driver.json"))))
                .containsSubsequence(
                        "How long two servers may hold one address or job of ip (stop):",
                        "  the owner is cut off from the others: never, if its driver releases"
                                + " everything within 375 ms",
                        killed,
                        "How long two servers may hold one address or job of job (freeze):",
                        killed);
    }

    @Test
    void aKernelLeaseIsNamedOnlyIfAllAddressesHaveIt() {
        String partly = Fixtures.text(Fixtures.resource("config/good/driver.json"));

        assertThat(guarantees(partly)).noneMatch(it -> it.contains("kernel lease"));
        assertThat(guarantees(partly.replace("false}", "true}")))
                .containsSequence(
                        "How long two servers may hold one address or job of ip (stop):",
                        "  the owner's host is lost, or cut off from the others: never",
                        "  no server reaches another: never, everything is released",
                        "  the owner's agent or driver is killed or hangs: never, the kernel lease stops the address");
    }

    @Test
    void serversThatDoNotVoteSendWhatTheySend() {
        assertThat(guarantees(Fixtures.text(Fixtures.resource("config/good/everything.json"))))
                .anyMatch(sentence -> sentence.startsWith("Each voter sends about 30 packets"))
                .anyMatch(sentence -> sentence.startsWith("Each server that does not vote sends about 30 packets"));
    }

    @Test
    void aSingleServerHasNoGuarantees() {
        assertThat(guarantees(Fixtures.text(Fixtures.resource("config/good/smallest.json"))))
                .containsExactly("There is only one server, so no other can take over.");
    }

    private static ImmutableList<String> guarantees(String text) {
        return Guarantees.of(Fixtures.clusterSpec(text)).sentences();
    }

    @Test
    void twoVotersHaveNoFailover() {
        String text =
                new ConfigEdit(Fixtures.documented()).removeServer("flip2").text();

        assertThat(guarantees(text))
                .anyMatch(it -> it.startsWith("There is no failover"))
                .noneMatch(it -> it.startsWith("Failover"));
    }

    @Test
    void whatFollowsAFenceThatFailsIsSaid() {
        String text = Fixtures.documented()
                .replace(
                        "\"shard\"",
                        "\"shard\", \"no_quorum_policy\": \"stop\", \"fence\": \"off\", \"fence_timeout\": \"7 s\"");

        assertThat(guarantees(text))
                .anyMatch(it -> it.contains("After 7 s without success, another server takes over"));
    }
}
