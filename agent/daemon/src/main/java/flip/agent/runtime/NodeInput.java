package flip.agent.runtime;

import flip.systems.event.Event;
import java.util.concurrent.Executor;

/** The methods by which an adapter passes events and tasks to its node. */
interface NodeInput extends Executor {
    /** Runs a task on the event loop. An exception there is a broken invariant. Any thread may call this. */
    @Override
    void execute(Runnable task);

    /** Queues an event. Any thread may call this. */
    void submit(Event event);

    /** Passes an event ahead of the queue; false if no node runs. Only on the event loop. */
    boolean dispatch(Event event);

    /**
     * Runs a task once the node knows of each driver that has ended, and each jump of the clock. Only on the event
     * loop.
     */
    void whenCurrent(Runnable task);
}
