package flip.agent.runtime;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.agent.api.AgentUnavailableException;
import flip.agent.health.HealthChecks;
import flip.agent.net.KeyRing;
import flip.agent.net.NetworkPaths;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecCache;
import flip.systems.catalog.DatumName;
import flip.systems.command.NewCheck;
import flip.systems.event.Event;
import flip.systems.forecast.Observations;
import flip.systems.placement.Move;
import flip.systems.reconciler.FormerOwner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives other threads access to the current node. Each query runs on the node's event loop. */
public final class NodeGateway implements ClusterAccess {
    /** Longest wait for the event loop. A command waits for 5 s, and gets the reason. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);

    private volatile Optional<RunningNode> current = Optional.empty();

    /** Sets the node that later calls go to. */
    public void attach(RunningNode running) {
        current = Optional.of(running);
    }

    /** The node that runs now. Throws {@link AgentUnavailableException} before the first. */
    public RunningNode running() {
        return current.orElseThrow(() -> new AgentUnavailableException("the agent is starting; try again"));
    }

    /**
     * Asks the node, and waits for the answer. The snapshot is then at least as new as the answer, so a status shows
     * the effect of a command that has ended.
     */
    public <T> T query(Function<RunningNode, T> question) {
        return ask(running -> {
            running.loop().snapshots().flush();
            return question.apply(running);
        });
    }

    private <T> T ask(Function<RunningNode, T> question) {
        RunningNode running = running();
        try {
            return CompletableFuture.supplyAsync(() -> question.apply(running), running.loop()::execute)
                    .orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (RejectedExecutionException e) {
            throw new AgentUnavailableException("the agent is stopping", e);
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new AgentUnavailableException("the agent's main loop does not answer: see the agent's log", e);
            }
            throw e;
        }
    }

    /** Runs a task on the event loop. An exception there is a broken invariant. */
    private void submit(Consumer<RunningNode> task) {
        current.ifPresent(running -> running.loop().execute(() -> task.accept(running)));
    }

    @Override
    public Optional<Agreed> agreed() {
        return query(running -> {
            NodeLoop loop = running.loop();
            return inForce(new Agreed(loop.view(), loop.clusterSpec(), loop.isLeased()));
        });
    }

    @Override
    public Optional<Agreed> lastAgreed() {
        RunningNode running = running();
        NodeSnapshot snapshot = running.snapshot();
        boolean leased = running.loop().remainingLease().compareTo(Duration.ZERO) > 0;
        return inForce(new Agreed(snapshot.view(), snapshot.clusterSpec(), leased));
    }

    @Override
    public <T> Optional<T> await(Supplier<Optional<T>> question, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        SnapshotPublisher snapshots = running().loop().snapshots();
        snapshots.addWaiter();
        try {
            query(RunningNode::snapshot);
            while (true) {
                CompletableFuture<Boolean> next = snapshots.next(); // Before the question, so that none is missed.
                Optional<T> answer = question.get();
                if (answer.isPresent()) {
                    query(RunningNode::snapshot);
                    return answer;
                }
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return Optional.empty();
                }
                awaitSnapshot(next, left);
            }
        } finally {
            snapshots.removeWaiter();
        }
    }

    private static void awaitSnapshot(CompletableFuture<Boolean> next, long nanos) {
        if (!next.copy().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS).join()) {
            throw new AgentUnavailableException("the agent is stopping");
        }
    }

    private static Optional<Agreed> inForce(Agreed agreed) {
        return Optional.of(agreed)
                .filter(it -> it.view().isFormed() && ClusterSpecCache.isOf(it.view(), it.clusterSpec()));
    }

    @Override
    public Optional<String> whyNot(ClusterSpec next) {
        return query(
                running -> running.loop().node().whyNotPropose(running.loop().now(), next.configuration()));
    }

    @Override
    public CompletableFuture<Notice.ProposalEnded> propose(long base, ClusterSpec next) {
        CompletableFuture<Notice.ProposalEnded> ended = new CompletableFuture<>();
        submit(running -> {
            running.loop().notices().expectProposal(next.configuration().configVersion(), ended);
            running.loop().dispatch(new Event.Propose(base, next.configuration().text()));
        });
        return ended;
    }

    @Override
    public void fileRead(ClusterSpec file) {
        submit(running -> running.loop()
                .dispatch(new Event.ConfigRead(file.configuration().text())));
    }

    @Override
    public Set<DatumName> failingScripts() {
        return ask(running -> running.loop().node().failingScripts());
    }

    @Override
    public void confirmStopped(ImmutableSortedSet<DatumName> names) {
        if (!ask(running -> running.loop().dispatch(new Event.StopConfirmed(names)))) {
            throw new AgentUnavailableException("the agent is stopping");
        }
    }

    @Override
    public boolean hasArrived(List<Move> moves) {
        return ask(running -> running.loop().node().hasArrived(moves));
    }

    @Override
    public boolean hasArrivedAsConfigured(List<Move> moves) {
        return ask(running -> running.loop().node().hasArrivedAsConfigured(moves));
    }

    @Override
    public List<ServerId> behind(long epoch) {
        return running().snapshot().status().get().behind(epoch);
    }

    @Override
    public List<FormerOwner> lingering() {
        return running().snapshot().status().get().lingering();
    }

    @Override
    public Set<ServerId> outdated() {
        return query(running -> running.loop().status().outdatedServers());
    }

    @Override
    public Map<ServerId, AgentVersion> versions() {
        return query(running ->
                ImmutableMap.copyOf(Maps.transformValues(running.loop().node().members(), MemberStatus::version)));
    }

    @Override
    public Observations observations() {
        return running().snapshot().observations();
    }

    @Override
    public Set<ServerId> workingVoters() {
        return query(running -> running.loop().status().workingVoters());
    }

    @Override
    public List<Message.FailedCheck> tryChecks(ClusterSpec next, List<NewCheck> checks) {
        try {
            return HealthChecks.tryOnce(running().hookContext(next), checks);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentUnavailableException("the agent is stopping", e);
        }
    }

    @Override
    public void send(ServerId to, Message.Body body) {
        submit(running -> running.loop().controlMessages().send(to, body));
    }

    @Override
    public List<NetworkPaths.LostPath> lostPaths() {
        return query(RunningNode::lostPaths);
    }

    @Override
    public void useKeys(KeyRing keys) {
        submit(running -> running.endpoint().use(keys));
    }
}
