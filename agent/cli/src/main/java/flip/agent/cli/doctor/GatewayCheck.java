package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.config.value.Settings;
import flip.agent.witness.GatewayWitness;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.DatumName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks a gateway that is the witness, with the probe that the agent sends for the casting vote. */
final class GatewayCheck {
    private static final String GATEWAY = "gateway";
    private static final String OWNER = "other owner";

    private GatewayCheck() {}

    @SuppressWarnings("MixedMutabilityReturnType")
    static List<Finding> findings(Settings settings, Optional<StatusReport> agent) {
        ClusterConfig configuration = settings.clusterSpec().configuration();
        if (!(configuration.witness() instanceof Witness.Gateway gateway)) {
            return List.of();
        }
        GatewayWitness witness = new GatewayWitness(settings.clusterSpec(), settings.self());
        Predicate<DatumName> isOfPeer =
                name -> agent.filter(report -> isHeldElsewhere(report, name)).isPresent();
        boolean peerHolds = witness.data().stream().anyMatch(isOfPeer);
        Duration timeout = WitnessRequest.Probe.timeoutFor(configuration.timing());
        List<Finding> findings = new ArrayList<>();
        witness.ask(
                new WitnessRequest.Probe(0, timeout, gateway.address(), true, true),
                isOfPeer,
                answer -> findings.addAll(judge(gateway, answer, peerHolds)));
        return findings;
    }

    private static boolean isHeldElsewhere(StatusReport report, DatumName name) {
        return Optional.ofNullable(report.systems().get(name.system()))
                .map(system -> system.data().get(name.datum()))
                .filter(datum -> datum.held().stream().anyMatch(it -> !it.equals(report.server())))
                .isPresent();
    }

    private static List<Finding> judge(Witness.Gateway gateway, WitnessAnswer answer, boolean peerHolds) {
        if (answer instanceof WitnessAnswer.Unknown unknown) {
            return List.of(Finding.fail(
                    GATEWAY,
                    "cannot be probed: " + unknown.reason(),
                    "set `witness.gateway` to a router in one of this host's own networks, and run this"
                            + " command as root"));
        }
        WitnessAnswer.Probed probed = (WitnessAnswer.Probed) answer;
        Finding ofGateway = probed.gatewayAnswers()
                ? Finding.ok(GATEWAY, gateway.address() + " answers")
                : Finding.fail(
                        GATEWAY,
                        gateway.address() + " does not answer ARP or NDP, so there is no failover to this host",
                        "correct `witness.gateway`, or repair the link");
        if (probed.gatewayAnswers() && !probed.answersPing()) {
            ofGateway = Finding.warn(
                    GATEWAY,
                    gateway.address()
                            + " answers ARP or NDP, but no pings. So there is no failover if a firewall on the owner drops all traffic",
                    "let the gateway answer the pings of both servers");
        }
        return peerHolds ? List.of(ofGateway, ofOwner(probed)) : List.of(ofGateway);
    }

    private static Finding ofOwner(WitnessAnswer.Probed probed) {
        return probed.isAddressInUse()
                ? Finding.ok(OWNER, "answers ARP or NDP for its addresses")
                : Finding.fail(
                        OWNER,
                        "does not answer this host's ARP or NDP, so lost heartbeats would cause a split brain",
                        "turn off port isolation between the servers, or use a storage witness");
    }
}
