package flip.systems;

import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.DatumName;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.event.StateChange;
import flip.systems.health.RouterQuery;
import java.time.Duration;

/**
 * The interface through which a {@link Node} acts on everything outside itself: the network, the disk, scripts, drivers
 * and the witness.
 *
 * <p>The agent implements it with real sockets and processes, and records the calls in its dumps. The simulator
 * implements it in virtual time, so the node cannot tell the two apart.
 *
 * <p>The node calls these methods in the middle of a step, on the thread that also renews its lease, so none of them
 * may block. A method only starts the work. If the node needs the outcome, that arrives later as an {@code Event},
 * which the comment of the method names.
 */
public interface World {
    /** Sends a message to another server. The message may be lost. */
    void send(ServerId to, Message message);

    /** Makes a state durable. {@code Event.Persisted} follows at some time. */
    void persist(PersistentState persistentState, long number);

    /** Starts a run. {@code Event.RunEnded} follows, soon after its time limit at the latest. */
    void run(Run run);

    /**
     * Ends a run early. {@code Event.RunEnded} follows.
     *
     * @param grace time to end by itself, before the run is killed with all that it started
     */
    void cancel(long run, Duration grace);

    /**
     * Shortens the time that a driver has to answer a {@code down} request. If it does not answer within {@code limit}
     * from now, it is replaced, and the next process is asked.
     */
    void hurry(long run, Duration limit);

    /** Announces to the network that this server holds the datum. */
    void defend(String system, String datum);

    /**
     * Has a driver pass the packets of connections that it does not know to the former owner of an address. No event
     * follows, because the address is acquired whether or not this works.
     */
    default void pass(Passing passing) {}

    /**
     * Forgets that the {@code alive} script of a datum has run, so that no later {@code Event.LeftRunning} names it.
     */
    default void forgetStarted(DatumName name) {}

    /** Runs the hook {@code notify}. No event follows, so a world without programs may do nothing. */
    default void stateChanged(StateChange change) {}

    /** Hands a last will to a driver, in place of the one before. No event follows. */
    void handOver(LastWillMessages lastWill);

    /** Asks a driver to return its last will. {@code Event.WillTakenBack} follows, or {@code Event.DriverEnded}. */
    void takeBack(String driver);

    /**
     * Asks the witness, without blocking. {@code Event.WitnessAnswered} follows, soon after the timeout at the latest.
     */
    void askWitness(WitnessRequest request);

    /**
     * Asks a router by ARP or NDP, without blocking. {@code Event.RouterQueried} follows only if the question could be
     * sent, so a world without routers may do nothing.
     */
    default void askRouter(RouterQuery query) {}

    /**
     * Looks whether an address is on this host, after it has had a moment to appear. {@code Event.AddressSought}
     * follows only if this host could tell, so a world without addresses may do nothing.
     */
    default void lookForAddress(String system, String datum) {}

    /**
     * Asks by ARP or NDP whether another machine has a datum. {@code Event.AddressProbed} follows, also if the datum is
     * no address. A world that never answers keeps the node from taking data back during a pause.
     */
    default void probeAddress(String system, String datum, String configJson) {}

    /** Reports a notice to operators and to the checks of the simulator. */
    void publish(Notice notice);

    /** Tells that the node has ended. It calls nothing more. */
    void ended(NodeExit nodeExit);
}
