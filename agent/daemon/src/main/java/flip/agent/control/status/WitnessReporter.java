package flip.agent.control.status;

import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.api.WitnessReport;
import flip.agent.config.Guarantees;
import flip.agent.os.ShellQuoting;
import flip.membership.WitnessRequest;
import flip.membership.WitnessStatus;
import flip.membership.WitnessStatus.State;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns what a node knows of its witness into a report and problems. */
final class WitnessReporter {
    /** Time in which both servers end the first test of a generation. */
    private static final Duration TEST_TIMEOUT = WitnessRequest.Claim.TIMEOUT.plusSeconds(2);

    private final NodeStatus status;
    private final WitnessStatus witness;
    private final boolean isTestOverdue;

    private WitnessReporter(NodeStatus status, WitnessStatus witness, Duration generationAge) {
        this.status = status;
        this.witness = witness;
        isTestOverdue = generationAge.compareTo(TEST_TIMEOUT) > 0;
    }

    /**
     * Makes a reporter. The result is empty if the generation has no witness.
     *
     * @param generationAge time for which this agent has run in this generation
     */
    static Optional<WitnessReporter> of(NodeStatus status, Duration generationAge) {
        return status.witness().map(it -> new WitnessReporter(status, it, generationAge));
    }

    WitnessReport report() {
        String winner = witness.winner().map(ServerId::value).orElse("");
        if (witness.witness() instanceof Witness.Gateway gateway) {
            return new WitnessReport("gateway", gateway.address(), state(), winner, Guarantees.GATEWAY_PROMISE);
        }
        // The configuration may arrive later than its view.
        String program = witness.witness() instanceof Witness.Store store
                ? store.program().get(0)
                : "";
        return new WitnessReport("store", program, state(), winner, "");
    }

    private String state() {
        if (witness.state() == State.SPLIT) {
            return WitnessReport.SPLIT;
        }
        if (witness.state() == State.UNREACHED || !failingPeers().isEmpty()) {
            return WitnessReport.UNREACHED;
        }
        if (witness.winner().isPresent() || !witness.yielded().isEmpty()) {
            return WitnessReport.DECIDED;
        }
        return witness.isReady() ? WitnessReport.READY : WitnessReport.UNTESTED;
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (witness.state() == State.SPLIT) {
            problems.add(Problem.of(
                    ProblemCode.WITNESS_SPLIT,
                    "the two servers disagree on who has the casting vote, so the witness is not used"));
        } else if (witness.state() == State.UNREACHED) {
            // The other server's test cannot end without this one's, so its failure is not reported, too.
            problems.add(unreached(status.self(), "cannot use the witness: " + witness.reason()));
        } else {
            failingPeers()
                    .forEach(it -> problems.add(
                            unreached(it, "has not passed its test of the witness: `flip status` there says why")));
        }
        if (!witness.slowAnswer().isZero() && witness.state() != State.UNREACHED) {
            problems.add(slow(witness.slowAnswer()));
        }
        witness.winner()
                .filter(it -> isReached(it) && status.reachedVoters() >= status.quorum())
                .ifPresent(it -> problems.add(Problem.of(ProblemCode.WITNESS_DECIDED, it + " has the casting vote")
                        .with("server", it)));
        return problems;
    }

    private Problem slow(Duration took) {
        return Problem.of(
                        ProblemCode.WITNESS_SLOW,
                        "the witness needs %d ms to answer %s, which would lose its lease if the other server failed"
                                .formatted(took.toMillis(), status.self()))
                .withRemedy("Use a nearer witness, or raise ping_timeout to %d."
                        .formatted(WitnessRequest.Claim.pingTimeoutFor(took).toMillis()))
                .with("server", status.self());
    }

    /** Says why the witness does not make up for the missing voter, if the casting vote is the reason. */
    Optional<Problem> missingQuorum() {
        List<ServerId> others = status.view().voters().stream()
                .filter(it -> !it.equals(status.self()))
                .toList();
        boolean cannotGetVote = witness.winner().filter(others::contains).isPresent()
                || witness.yielded().contains(status.self());
        if (cannotGetVote && others.size() == 1 && isReachedOutsideOtherClusters(others.get(0))) {
            return Optional.of(lostDisk(others.get(0)));
        }
        Optional<ServerId> peer = others.stream().filter(it -> !isReached(it)).findFirst();
        if (witness.isAddressInUse()) {
            return peer.map(it -> noQuorum(it + " is not reached, but another host answers for an address", it)
                    .withRemedy("Repair the network between the servers. Do not recover: %s probably still serves."
                            .formatted(it)));
        }
        Optional<ServerId> winner = witness.winner().filter(it -> !isReached(it));
        if (winner.isPresent()) {
            return winner.map(it -> noQuorum(it + " has the casting vote, and is not reached", it));
        }
        if (!witness.yielded().contains(status.self())) {
            return Optional.empty();
        }
        return peer.map(it -> noQuorum(
                witness.yielded().contains(it)
                        ? "both servers have yielded the casting vote, and %s is not reached".formatted(it)
                        : "%s has yielded the casting vote to %s, which is not reached".formatted(status.self(), it),
                it));
    }

    /** A server that answers, and still does not count, has another identity than the one that votes. */
    private Problem lostDisk(ServerId server) {
        return noQuorum(server + " has the casting vote, but runs with another data_dir", server)
                .withRemedy("Give it its former data_dir. If that is lost, run `flip recover --lost %s` here."
                        .formatted(ShellQuoting.line(server.value())));
    }

    private Problem noQuorum(String why, ServerId missing) {
        String record = witness.rejectedRecord().isEmpty()
                ? ""
                : "; its handoff record is ignored, because " + witness.rejectedRecord();
        return Problem.of(ProblemCode.NO_QUORUM, "no quorum: " + why + record)
                .withRemedy("Start %s, or repair the network. If it is lost for good, see `flip recover --help`."
                        .formatted(missing))
                .with("server", missing)
                .with("cause", "witness");
    }

    private Problem unreached(ServerId server, String predicate) {
        Problem problem = Problem.of(ProblemCode.WITNESS_UNREACHED, server + " " + predicate)
                .with("server", server);
        return witness.witness() instanceof Witness.Gateway
                ? problem.withRemedy("Check that the gateway is up, and on the link of the addresses.")
                : problem;
    }

    /**
     * Other servers that have not passed their test. A server that is gone is left out, because its last report is
     * stale.
     */
    private List<ServerId> failingPeers() {
        return witness.notReadyOn().stream()
                .filter(it ->
                        isTestOverdue && isReached(it) && !witness.yielded().contains(it))
                .toList();
    }

    /** A server in another cluster may serve. A recovery beside it would give two owners. */
    private boolean isReachedOutsideOtherClusters(ServerId id) {
        NodeStatus.ServerStatus server = status.servers().get(id);
        return server != null && server.reached() && !server.inOtherCluster();
    }

    private boolean isReached(ServerId id) {
        NodeStatus.ServerStatus server = status.servers().get(id);
        return id.equals(status.self()) || (server != null && server.reached());
    }
}
