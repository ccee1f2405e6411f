package flip.agent.witness;

import com.google.common.base.Ascii;
import flip.agent.api.Problem;
import flip.agent.api.WitnessReport;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.os.ShellQuoting;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessRequest;
import flip.membership.witness.WitnessStatus;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.WitnessHealth;
import flip.systems.status.NodeStatus;

/** Puts what the core has found about the witness of a pair into words. */
public final class WitnessTexts {
    private WitnessTexts() {}

    public static WitnessReport report(WitnessStatus witness, WitnessHealth.Summary summary) {
        String winner = witness.winner().map(ServerId::value).orElse("");
        String state = Ascii.toLowerCase(summary.name());
        if (witness.witness() instanceof Witness.Gateway gateway) {
            return new WitnessReport("gateway", gateway.address(), state, winner, Guarantees.GATEWAY_PROMISE);
        }
        // The configuration may arrive later than its view.
        String program = witness.witness() instanceof Witness.Store store
                ? store.program().get(0)
                : "";
        return new WitnessReport("store", program, state, winner, "");
    }

    /** Describes a problem of the witness, or a quorum that is missing because of the casting vote. */
    public static Problem describe(Finding finding, NodeStatus status) {
        WitnessStatus witness = status.witness().orElseThrow();
        String server = finding.id().server();
        return switch (finding.code()) {
            case WITNESS_SPLIT ->
                Problem.of(
                        finding.code(),
                        "the two servers disagree on who has the casting vote, so the witness is not used");
            case WITNESS_UNREACHED -> unreached(finding, witness);
            case WITNESS_SLOW ->
                Problem.of(
                                finding.code(),
                                ("the witness needs %d ms to answer, which is so slow that %s would lose its lease (its"
                                                + " permission to hold addresses) if the other server failed")
                                        .formatted(witness.slowAnswer().toMillis(), server))
                        .withRemedy("Use a witness that answers faster, or raise ping_timeout to %d in flip.json."
                                .formatted(WitnessRequest.Claim.pingTimeoutFor(witness.slowAnswer())
                                        .toMillis()));
            case WITNESS_DECIDED -> Problem.of(finding.code(), server + " has the casting vote");
            default -> noQuorum(finding.cause(), status.self(), server, witness);
        };
    }

    private static Problem unreached(Finding finding, WitnessStatus witness) {
        Problem problem = Problem.of(
                finding.code(),
                finding.id().server()
                        + (finding.cause() == Finding.Cause.LOCAL
                                ? " cannot use the witness: " + witness.reason()
                                : " cannot reach or use the witness: run `flip status` there to see why"));
        return witness.witness() instanceof Witness.Gateway
                ? problem.withRemedy("Check that the gateway is up, and that it is on the same network segment as the"
                        + " floating IPs. Until it answers, there may be no failover if a server crashes.")
                : problem;
    }

    private static Problem noQuorum(Finding.Cause cause, ServerId self, String missing, WitnessStatus witness) {
        String why = switch (cause) {
            case WINNER_LOST_DISK -> missing + " has the casting vote, but now runs with a different data_dir";
            case ADDRESS_IN_USE -> missing + " is unreachable, but another host answers for one of the floating IPs";
            case BOTH_YIELDED -> "both servers have given up the casting vote, and " + missing + " is unreachable";
            case YIELDED -> self + " has given the casting vote to " + missing + ", which is unreachable";
            case RECOVERY_UNCHECKED ->
                self + " has the casting vote, but first asks the witness whether `flip recover` was run while it was"
                        + " away";
            case RECOVERED ->
                "the witness says that `flip recover` has formed a new cluster without " + self + ", and " + missing
                        + " is unreachable";
            default -> missing + " has the casting vote, but is unreachable";
        };
        String remedy = switch (cause) {
            case WINNER_LOST_DISK ->
                "The casting vote (the right to act alone) is tied to the data_dir that the server had before, so give"
                        + " it back, but never restore it from a backup. If it is lost, run `flip recover --lost "
                        + ShellQuoting.line(missing) + "` on this server.";
            case ADDRESS_IN_USE ->
                "Check the firewalls of both servers, and the network between them. Do not run `flip recover`, because "
                        + missing + " probably still has the address.";
            case RECOVERY_UNCHECKED ->
                "Wait. If the witness does not answer within %d s, this server uses its casting vote anyway."
                        .formatted(WitnessRequest.Claim.TIMEOUT.toSeconds());
            case RECOVERED ->
                ("Start %s, or repair the network, and this server joins the new cluster by itself. It must not use its"
                                + " old casting vote (the right to act alone), because %1$s is probably serving. If"
                                + " %1$s is lost for good, see `flip recover --help`.")
                        .formatted(missing);
            default ->
                ("Start %s, or repair the network. This server must not take over without the casting vote (the right"
                                + " to act alone), because that would risk a split brain. If %1$s is lost for good, see"
                                + " `flip recover --help`.")
                        .formatted(missing);
        };
        String record = witness.rejectedRecord().isEmpty()
                ? ""
                : "; its handoff record is ignored, because " + witness.rejectedRecord();
        return Problem.of(ProblemCode.NO_QUORUM, "no quorum: " + why + record).withRemedy(remedy);
    }
}
