package flip.lab.check;

import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** All checkers of one simulated run. */
public final class Checks {
    private final ChosenViews chosenViews = new ChosenViews();
    private final NothingMovesInPartition partition;
    private final Stability stability = new Stability();
    private final OneLeader oneLeader = new OneLeader();
    private final NoLoss noLoss;
    private final NoStalePrimary stalePrimaries;
    private final DocumentedTables tables;
    private final OneViewPerEpoch views = new OneViewPerEpoch(chosenViews);
    private List<Invariant> everywhere;
    private final QuorumAgreed quorum;
    private final ConfirmedChangesSurvive orders;
    private final HeardServerBlocks heardServers;
    private long count;
    private boolean isEnabled = true;

    /** Creates all invariants, which compare what servers do with the truth. */
    public Checks(GroundTruth truth) {
        partition = new NothingMovesInPartition(truth);
        stalePrimaries = new NoStalePrimary(truth);
        noLoss = new NoLoss(truth, chosenViews, stalePrimaries);
        tables = new DocumentedTables(truth);
        quorum = new QuorumAgreed(truth, chosenViews);
        orders = new ConfirmedChangesSurvive(truth, chosenViews);
        heardServers = new HeardServerBlocks(truth);
        everywhere = List.of(
                views,
                new EpochsGrow(truth),
                new OneOwner(truth),
                heardServers,
                new AliveIsEntitled(truth),
                new StepsInOrder(truth),
                new OneJob(truth),
                new SafeLingering(truth),
                new SafeSuspension(truth),
                quorum,
                partition,
                stability,
                new LeaseIsOver(truth),
                new NoRevival(),
                new OneWinner(),
                stalePrimaries, // Before I13, which asks it about the same view.
                new FitComesFirst(truth, stalePrimaries),
                new FenceComesFirst(truth),
                orders,
                new LeaseOutweighsRivals(truth));
    }

    /**
     * Switches off the checks that count votes (I5) or look at the disks of a quorum. Then a control is caught only by
     * the harm that it does.
     */
    public void byHarmOnly() {
        everywhere = everywhere.stream()
                .filter(invariant -> invariant != quorum && invariant != orders)
                .toList();
        views.onlyCompared();
    }

    /** Switches off all invariants, for a cluster that may have two winners. */
    public void disable() {
        everywhere = List.of();
        isEnabled = false;
    }

    /** A process starts on that server. */
    public void started(ServerId server) {
        each(invariant -> invariant.started(server));
    }

    /** The node of that server gave notice of something. */
    public void onNotice(ServerId server, Notice notice) {
        each(invariant -> invariant.onNotice(server, notice));
    }

    /** The node handed this message to the network. */
    public void sent(ServerId server, ServerId to, Message message) {
        // Only these checkers look at messages.
        quorum.sent(server, to, message);
        heardServers.sent(server, to, message);
    }

    /** The node takes in this message. */
    public void received(ServerId server, Message message) {
        heardServers.received(server, message);
    }

    /** A persistent state has become durable on that server. */
    public void durable(ServerId server, PersistentState persistentState) {
        each(invariant -> invariant.durable(server, persistentState));
        if (isEnabled) {
            chosenViews
                    .durable(server, persistentState)
                    .ifPresent(choice -> each(invariant -> invariant.chosen(choice)));
        }
    }

    /** The node asked for that run in its last step. A driver may begin it later. */
    public void requested(ServerId server, Run run, NodeStatus status) {
        each(invariant -> invariant.requested(server, run, status));
    }

    /** The node hears of the end of a run. */
    public void runEnded(ServerId server, Event.RunEnded end) {
        each(invariant -> invariant.runEnded(server, end));
    }

    /** The node started that run in its last step. */
    public void running(ServerId server, Run run, NodeStatus status) {
        each(invariant -> invariant.running(server, run, status));
    }

    /** The node installed a view in its last step. */
    public void installed(ServerId server, NodeStatus status) {
        each(invariant -> invariant.installed(server, status));
    }

    /** The node heard that another host claims that thing. */
    public void contested(ServerId server, DatumName datum, NodeStatus before, NodeStatus after) {
        each(invariant -> invariant.contested(server, datum, before, after));
    }

    /** A driver sends the last will of that server, which names that incarnation. */
    public void onLastWill(ServerId server, Incarnation incarnation) {
        each(invariant -> invariant.onLastWill(server, incarnation));
    }

    /** The reason why that server could not release its data has been over for the guard. */
    public void exemptionsEnd(ServerId server) {
        each(invariant -> invariant.exemptionsEnd(server));
    }

    /** See {@link Invariant#suspends}. */
    public void suspends(ServerId server, Run run, NodeStatus status, Moment now) {
        each(invariant -> invariant.suspends(server, run, status, now));
    }

    /** See {@link Invariant#resumes}. */
    public void resumes(ServerId server, Run run, NodeStatus status, Moment now) {
        each(invariant -> invariant.resumes(server, run, status, now));
    }

    /** See {@link Invariant#stillLingers}. */
    public void stillLingers(
            ServerId server, DatumStep step, boolean agentWorks, Duration disturbedAt, Duration slept) {
        each(invariant -> invariant.stillLingers(server, step, agentWorks, disturbedAt, slept));
    }

    /** The node has its driver pass the packets of old connections to a former owner, or stop that. */
    public void passes(ServerId server, Passing passing) {
        each(invariant -> invariant.passes(server, passing));
    }

    /** A run of the fence program has succeeded. */
    public void fenced(Fence fence) {
        each(invariant -> invariant.fenced(fence));
    }

    private void each(Consumer<Invariant> ask) {
        everywhere.forEach(ask);
        count += everywhere.size();
    }

    /** All chosen views. */
    public ChosenViews chosenViews() {
        return chosenViews;
    }

    /** The check of I6, for the time after the faults. */
    public NoLoss noLoss() {
        return noLoss;
    }

    /** The check of I26, which knows the stale primaries. */
    public NoStalePrimary stalePrimaries() {
        return stalePrimaries;
    }

    /** The check of I7, which must know when a total partition begins and ends. */
    public NothingMovesInPartition partition() {
        return partition;
    }

    /** The check of I8, which must know when there are no faults. */
    public Stability stability() {
        return stability;
    }

    /** The check of I9, for the documented example. */
    public DocumentedTables tables() {
        return tables;
    }

    /** The check of I14, which must know what each document was made from. */
    public ConfirmedChangesSurvive orders() {
        return orders;
    }

    /** The check of E1 and E2, to which programs report. */
    public OneLeader oneLeader() {
        return oneLeader;
    }

    /** Number of events that were shown to invariants. */
    public long count() {
        return count;
    }
}
