package flip.agent.runtime;

import flip.agent.hooks.ProgramRunner;
import flip.agent.hooks.WitnessStore;
import flip.agent.os.Threads;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.systems.Event;

/** Passes the node's requests to the witness, and the answers back. */
final class WitnessAdapter implements NodeAdapter {
    private final NodeInput input;
    private final WitnessStore store;

    WitnessAdapter(NodeInput input, ProgramRunner programs) {
        this.input = input;
        store = new WitnessStore(programs);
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
