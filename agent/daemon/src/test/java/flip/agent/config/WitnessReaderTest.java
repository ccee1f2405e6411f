package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.value.Tiebreaker;
import flip.agent.script.ProgramAllowlist;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import java.util.List;
import org.junit.jupiter.api.Test;

class WitnessReaderTest {
    private static final String STORE = Fixtures.text(Fixtures.resource("config/good/witness-store.json"));
    private static final String GATEWAY = Fixtures.text(Fixtures.resource("config/good/witness-gateway.json"));

    @Test
    void bothFormsAreAgreedOn() {
        assertThat(agreed(STORE)).isEqualTo(new Witness.Store(ImmutableList.of("witness_s3")));
        assertThat(agreed(GATEWAY)).isEqualTo(new Witness.Gateway("10.0.0.1"));
    }

    @Test
    void aWitnessHasExactlyOneForm() {
        String refusal = "a witness needs either \"program\" or \"gateway\"";

        assertThat(Fixtures.problems(STORE.replace("\"program\": \"witness_s3\"", "")))
                .contains(refusal);
        assertThat(Fixtures.problems(GATEWAY.replace("\"gateway\"", "\"program\": \"x\", \"gateway\"")))
                .contains(refusal);
        assertThat(Fixtures.problems(STORE.replace("\"program\"", "\"accept_two_owners\": true, \"program\"")))
                .contains("applies only to a \"gateway\" witness");
    }

    @Test
    void aWitnessNeedsTwoVoters() {
        assertThat(Fixtures.problems(withThirdServer(STORE, true))).contains("exactly two voters, not 3");
        assertThat(Fixtures.problems(STORE.replace("\"10.0.0.12\",", "\"10.0.0.12\", \"voter\": false,")))
                .contains("exactly two voters, not 1", "Add a second voter");
        assertThat(Fixtures.problems(withThirdServer(STORE, false))).isEmpty();
    }

    @Test
    void aQuorumOrALongHeartbeatIsRefused() {
        assertThat(Fixtures.problems(with(STORE, "\"quorum\": 2"))).contains("Remove \"quorum\".");
        assertThat(Fixtures.problems(with(STORE, "\"gossip_interval\": 334")))
                .contains("Lower \"gossip_interval\" to 333, or raise \"ping_timeout\" to 1002.");
        assertThat(Fixtures.problems(with(STORE, "\"gossip_interval\": 333"))).isEmpty();
    }

    @Test
    void theAllowlistOfProgramsApplies() {
        String absolute = STORE.replace("witness_s3", "/opt/claim");

        assertThat(Fixtures.problems(absolute)).contains("\"/opt/claim\" is not listed in \"programs\"");
        assertThat(Fixtures.problems(with(absolute, "\"programs\": [\"/opt/claim\"]")))
                .isEmpty();
        assertThat(ProgramAllowlist.pathsIn(Fixtures.clusterSpec(absolute))).containsExactly("/opt/claim");
    }

    @Test
    void theRiskOfAGatewayMustBeAccepted() {
        assertThat(Fixtures.problems(GATEWAY.replace("true", "false"))).contains(Tiebreaker.GATEWAY_RISK);
        assertThat(Fixtures.problems(GATEWAY.replace(", \"accept_two_owners\": true", "")))
                .contains(Tiebreaker.GATEWAY_RISK);
    }

    @Test
    void aGatewayIsAnotherHost() {
        for (String own : List.of("10.0.0.11", "10.0.0.50")) {
            assertThat(Fixtures.problems(GATEWAY.replace("\"10.0.0.1\"", '"' + own + '"')))
                    .contains("is a server or a floating IP");
        }
        for (String wrong : List.of("router", "127.0.0.1", "10.0.0.1/24")) {
            assertThat(Fixtures.problems(GATEWAY.replace("\"10.0.0.1\"", '"' + wrong + '"')))
                    .contains("cannot be the address of a gateway");
        }
    }

    @Test
    void aGatewayIsOnlyForAPairWithAddresses() {
        assertThat(Fixtures.problems(withThirdServer(GATEWAY, false))).contains("for two servers only, not for 3");
        assertThat(Fixtures.problems(GATEWAY.replace("\"driver\"", "\"run\": \"job\", \"driver\"")))
                .contains("\"run\" must never be active on two servers");
        assertThat(Fixtures.problems(GATEWAY.replace("\"driver\"", "\"follow\": \"/db\", \"driver\"")))
                .contains("\"follow\" must never be active on two servers");
        assertThat(Fixtures.problems(GATEWAY.replace("eth0", "lo"))).contains("needs a floating IP");
    }

    @Test
    void aGatewayIsRefusedBesideDataThatStayWithoutAQuorum() {
        assertThat(Fixtures.problems(GATEWAY.replace("\"driver\"", "\"no_quorum_policy\": \"freeze\", \"driver\"")))
                .contains("the system \"ip\" must release its addresses", "\"no_quorum_policy\": \"stop\"");
    }

    @Test
    void heartbeatsOnTwoNetworksNeedNoPingCheck() {
        String twoNetworks = GATEWAY.replaceAll("\"10.0.0.(1[12])\"", "[$0, \"10.1.0.$1\"]");

        assertThat(Fixtures.problems(twoNetworks)).isEmpty();
    }

    @Test
    void validateSaysWhatEachWitnessPromises() {
        assertThat(guarantees(STORE))
                .contains(
                        "Failover: when a server fails, the others wait at most 1.375 s",
                        "the witness has 500 ms to answer")
                .doesNotContain("There is no failover", "each voter keeps", Tiebreaker.GATEWAY_RISK);
        assertThat(guarantees(GATEWAY)).contains(Tiebreaker.GATEWAY_RISK, "apart from the gateway's risk");
    }

    private static String guarantees(String text) {
        return String.join("\n", Guarantees.of(Fixtures.clusterSpec(text)).sentences());
    }

    private static Witness agreed(String text) {
        ClusterConfig ofFile = Fixtures.clusterSpec(text).configuration();
        return new AgreedSpecReader(new ServerId("b"))
                .read(ofFile.text())
                .configuration()
                .witness();
    }

    private static String with(String text, String member) {
        return text.replace("\"servers\"", member + ", \"servers\"");
    }

    private static String withThirdServer(String text, boolean votes) {
        return text.replace(
                "\"b\":", "\"c\": {\"ip\": \"10.0.0.13\", \"port\": 2200, \"voter\": " + votes + "}, \"b\":");
    }
}
