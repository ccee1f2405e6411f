package flip.agent.runtime;

import flip.agent.hooks.ProgramRunner;
import flip.agent.hooks.WitnessStore;
import flip.agent.os.Threads;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.membership.protocol.Moment;
import flip.membership.protocol.View;
import flip.systems.Event;
import flip.systems.Node;
import java.time.Duration;

/** Passes the node's requests to the witness, and the answers back. */
final class WitnessAdapter implements NodeAdapter {
    private final Node node;
    private final NodeInput input;
    private final AgentClock clock;
    private final WitnessStore store;

    private long clusterId;
    private long generation;
    private Moment generationSince;

    WitnessAdapter(Node node, NodeInput input, AgentClock clock, ProgramRunner programs) {
        this.node = node;
        this.clock = clock;
        generationSince = clock.now();
        this.input = input;
        store = new WitnessStore(programs);
    }

    @Override
    public void stepped(Event event) {
        View view = node.view();
        if (view.clusterId() != clusterId || view.generation() != generation) {
            clusterId = view.clusterId();
            generation = view.generation();
            generationSince = clock.now();
        }
    }

    /** Time for which the node has run in its generation. Each generation begins with a test of the witness. */
    Duration generationAge() {
        return clock.now().since(generationSince);
    }

    /** Starts a request, and does not block. Its answer comes as an event. */
    void ask(WitnessRequest request) {
        if (request instanceof WitnessRequest.Claim claim) {
            Threads.reportIfFails(store.claim(claim).thenAccept(this::answer));
        } else if (request instanceof WitnessRequest.Probe probe) {
            answer(new WitnessAnswer.Unknown(probe.id(), "this version asks no gateway"));
        }
    }

    /** Any thread may call this. */
    private void answer(WitnessAnswer answer) {
        input.submit(new Event.WitnessAnswered(answer));
    }
}
