package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.config.guarantees.Guarantees;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuaranteesTest {
    @Test
    void theDocumentedConfigurationHasTheseGuarantees() {
        assertThat(guarantees(Fixtures.documented()))
                .containsExactly(
                        "ip: a split brain is possible, because a server that is cut off keeps what it holds.",
                        "Nothing moves unless 2 of 3 voters agree, so the cluster tolerates the loss of"
                                + " any 1 voter.",
                        "Failover: when a server fails, the others wait at most 1.875 s (on average"
                                + " 1.375 s). They then need two network round trips, plus the time to acquire"
                                + " the address or job.",
                        "A planned stop of an agent waits for no timeout, so the move takes only the"
                                + " time to release and then to acquire.",
                        "Can two servers hold the same address or job of ip? With"
                                + " \"no_quorum_policy\": \"freeze\":",
                        "  If the owner's host fails, or no server can reach any other: no.",
                        "  If the owner is cut off from the others: yes, for as long as the network"
                                + " partition lasts.",
                        "  If the owner's agent is killed or hangs while its host keeps running: yes,"
                                + " until you run `flip release` there or the agent starts again.",
                        "  If the owner's \"down\" script fails: yes, from 30 s after the move until"
                                + " the script succeeds.",
                        "Each server sends about 4 packets a second.");
    }

    @Test
    void underStopAServerThatIsCutOffReleasesEverything() {
        String text = Fixtures.documented().replace("\"shard\"", "\"shard\", \"no_quorum_policy\": \"stop\"");

        assertThat(guarantees(text))
                .startsWith("ip: no split brain, unless \"down\" fails or takes longer than 375 ms while the owner is"
                        + " silent for that whole time, the agent and its helper both fail, or the owner's whole host is"
                        + " suspended.")
                .containsSequence(
                        "For ip, with \"no_quorum_policy\": \"stop\":",
                        "  If no server can reach any other, everything is released.",
                        "  If any one of flip's processes hangs or is killed, a second one still starts \"down\" when"
                                + " the lease ends. A running \"alive\" delays that by up to 93 ms.",
                        "  Nobody takes over from a server that can be heard until its \"down\" succeeds, or you run"
                                + " `flip release --stopped` there.")
                .noneMatch(sentence -> sentence.contains("for as long as the network partition lasts"));
    }

    @Test
    void theLimitOfScriptsAtATimeIsNamedWhereItMatters() {
        String many = IntStream.rangeClosed(1, 1025)
                .mapToObj(each -> "\"10.0.%d.%d\"".formatted(each / 256, each % 256))
                .collect(Collectors.joining(", "));
        String text = Fixtures.documented()
                .replace("\"shard\"", "\"shard\", \"no_quorum_policy\": \"stop\"")
                .replace("\"192.168.0.1\"", many);

        assertThat(guarantees(text)).anyMatch(it -> it.contains("when the lease ends, 1024 at a time."));
    }

    @Test
    void aVoterThatIsCutOffKeepsItsLeaseIfTheOthersHaveNoQuorumWithoutIt() {
        String two = Fixtures.text(Fixtures.resource("config/good/two-servers.json"))
                .replace("\"data\"", "\"no_quorum_policy\": \"stop\", \"data\"");

        assertThat(guarantees(two)).contains("  If no server can reach any other, each voter keeps what it has.");
    }

    @Test
    void anOwnerThatIsCutOffYieldsAddressesWhenItHearsTheOther() {
        String onEth0 = Fixtures.documented()
                .replace("\"lo0\"", "\"eth0\"")
                .replace("\"type\"", "\"no_quorum_policy\": \"freeze\", \"type\"");
        String apart = "  If the owner is cut off from the others: yes, for as long as the network partition lasts";

        assertThat(guarantees(onEth0))
                .contains(apart
                        + ", or, if ARP still gets through, until it hears the other server announce the address.");
        assertThat(guarantees(onEth0.replace("\"shard\"", "\"shard\", \"conflict\": \"defend\"")))
                .contains(apart + ".");
        assertThat(guarantees(onEth0.replace("192.168.0.2", "a job").replace("ip_up", "job_up")))
                .contains(apart + ".");
    }

    @Test
    void theWatchIsNamedOnlyWhereItYieldsForAHungAgent() {
        String onEth0 = Fixtures.documented().replace("\"lo0\"", "\"eth0\"");
        String watch = "the address watch removes the address";

        assertThat(guarantees(onEth0)).anyMatch(it -> it.contains(watch));
        assertThat(guarantees(onEth0.replace("ip_down", "my_down"))).noneMatch(it -> it.contains(watch));
    }

    @Test
    void aDriverReleasesTheDataOfAKilledAgent() {
        String killed = "  If the owner's agent is killed or hangs while its host keeps running: no, provided that its"
                + " driver releases everything within 375 ms. If the driver is killed as well: yes, until you run"
                + " `flip release` there. If the driver hangs: yes, until you kill it and run `flip release`.";

        assertThat(guarantees(Fixtures.text(Fixtures.resource("config/good/driver.json"))))
                .containsSubsequence(
                        "ip: no split brain, unless the driver needs more than 375 ms to release everything, the agent"
                                + " and its driver both fail, or the owner's whole host is suspended.",
                        "  If the agent hangs or is killed, the driver releases everything.",
                        "Can two servers hold the same address or job of job? With \"no_quorum_policy\": \"freeze\":",
                        killed);
    }

    @Test
    void aKernelLeaseIsNamedOnlyIfAllAddressesHaveIt() {
        String partly = Fixtures.text(Fixtures.resource("config/good/driver.json"));

        assertThat(guarantees(partly)).noneMatch(it -> it.contains("kernel lease"));
        assertThat(guarantees(partly.replace("false}", "true}")))
                .startsWith("ip: no split brain, unless the owner's whole host is suspended.")
                .anyMatch(it -> it.contains("the kernel lease blocks the address"));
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

    @Test
    void theVerdictOfAJobNamesTheFailureOfBothAgentAndDriver() {
        String text = """
                {"key": "a key of sixteen or more",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["mail"]},
                             "b": {"ip": "127.0.0.1", "port": 2, "systems": ["mail"]},
                             "c": {"ip": "127.0.0.1", "port": 3}},
                 "cluster": {"system": {"mail": {"run": ["/bin/sleep", "600"]}}}}
                """;

        assertThat(guarantees(text))
                .startsWith("mail: no split brain, unless the agent and its driver both fail, or the owner's whole"
                        + " host is suspended.");
    }

    @Test
    void eachSystemHasOneVerdictWhichEqualSystemsShare() {
        String text = """
                {"key": "a key of sixteen or more",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["cache", "mail", "print"]},
                             "b": {"ip": "127.0.0.1", "port": 2, "systems": ["cache", "mail", "print"]},
                             "c": {"ip": "127.0.0.1", "port": 3}},
                 "cluster": {"system": {
                   "cache": {"alive": "up", "down": "down", "data": ["c"], "type": "replicate"},
                   "mail": {"alive": "up", "down": "down", "data": ["m"]},
                   "print": {"alive": "up", "down": "down", "data": ["p"]}}}}
                """;

        assertThat(guarantees(text).subList(0, 3))
                .satisfiesExactly(
                        it -> assertThat(it).startsWith("cache: replicated"),
                        it -> assertThat(it).startsWith("mail and print: no split brain, unless"),
                        it -> assertThat(it).startsWith("Nothing moves"));
    }
}
