package flip.agent.runtime;

import com.google.common.base.Suppliers;
import flip.agent.config.value.Settings;
import flip.agent.os.Threads;
import flip.agent.witness.GatewayWitness;
import flip.agent.witness.WitnessStore;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.event.Event;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.function.Supplier;

/** Passes the node's requests to the witness, and the answers back. */
final class WitnessAdapter implements NodeAdapter {
    private final Node node;
    private final NodeInput input;
    private final AgentClock clock;
    private final WitnessStore store;
    private final ServerId self;

    private long clusterId;
    private long generation;
    private Moment generationSince;

    /** Made by its first probe, off the event loop. */
    private Supplier<GatewayWitness> gateway;

    WitnessAdapter(Settings settings, Node node, NodeInput input, AgentClock clock, NodeServices services) {
        this.node = node;
        this.clock = clock;
        generationSince = clock.now();
        this.input = input;
        store = new WitnessStore(services.programs(), services.keys()::ring);
        self = settings.self();
        gateway = gatewayOf(settings.clusterSpec(), self);
    }

    @Override
    public void use(ClusterSpec inForce) {
        gateway = gatewayOf(inForce, self);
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
        } else if (request instanceof WitnessRequest.Get get) {
            Threads.reportIfFails(store.get(get).thenAccept(this::answer));
        } else if (request instanceof WitnessRequest.Put put) {
            Threads.reportIfFails(store.put(put).thenAccept(this::answer));
        } else if (request instanceof WitnessRequest.Probe probe) {
            probe(probe);
        }
    }

    private void probe(WitnessRequest.Probe probe) {
        Supplier<GatewayWitness> witness = gateway;
        Plan plan = node.plan();
        try {
            Threads.POOL.execute(
                    () -> witness.get().ask(probe, it -> !plan.owners(it).contains(self), this::answer));
        } catch (OutOfMemoryError e) {
            answer(new WitnessAnswer.Unknown(probe.id(), "this host cannot start another thread"));
        }
    }

    private static Supplier<GatewayWitness> gatewayOf(ClusterSpec clusterSpec, ServerId self) {
        return Suppliers.memoize(() -> new GatewayWitness(clusterSpec, self));
    }

    /** Any thread may call this. */
    private void answer(WitnessAnswer answer) {
        input.submit(new Event.WitnessAnswered(answer));
    }
}
