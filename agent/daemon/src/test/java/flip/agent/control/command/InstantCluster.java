package flip.agent.control.command;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.agent.api.ApiJson;
import flip.agent.api.Caller;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LockReport;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.control.change.HostValidator;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.control.keys.KeyExchange;
import flip.agent.net.KeyRing;
import flip.agent.net.NetworkPaths;
import flip.agent.runtime.ClusterAccess;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptResolver;
import flip.membership.Notice.ProposalEnded;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.command.NewCheck;
import flip.systems.forecast.AssumedViews;
import flip.systems.forecast.Observations;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Move;
import flip.systems.placement.PlacementRules;
import flip.systems.reconciler.FormerOwner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * The command executor of server a, in a cluster that is up and agrees to everything at once. The other servers have
 * the keys that a has.
 */
final class InstantCluster implements ClusterAccess {
    final Set<DatumName> failingScripts = new ConcurrentSkipListSet<>();

    static final String FILE = """
            {"key": "a key of sixteen or more", "data_dir": "%s",
             "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["job"]},
                         "b": {"ip": "127.0.0.1", "port": 2, "systems": ["job"]},
                         "c": {"ip": "127.0.0.1", "port": 3, "systems": ["job"]}},
             "cluster": {"system": {"job": {"alive": "up", "down": "down",
                 "data": ["1", {"id": "2", "prefer": "b"}, {"id": "g", "group": ["3", "4"]}]}}}}
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Duration SNAPSHOT_PERIOD = Duration.ofMillis(10);

    final Settings settings;
    final ClusterKeys keys;
    final HostValidator host;
    final CommandExecutor commandExecutor;
    volatile ClusterSpec document;
    volatile List<NetworkPaths.LostPath> lostPaths = List.of();

    volatile boolean hasPrograms;
    volatile Optional<String> witnessFailure = Optional.empty();
    volatile ElectionReport elections =
            ApiJson.read("{coordinator: a, wait_reason: '', cluster_locks: []}", ElectionReport.class);

    /** Servers that do not answer the check of a configuration. */
    volatile Set<ServerId> silent = Set.of();

    /** Servers on which the first check of the system ip fails. */
    volatile Set<String> failing = Set.of();

    volatile Set<ServerId> outdated = Set.of();

    /** Versions of the other servers, as they were last heard. */
    final Map<ServerId, AgentVersion> versions = new ConcurrentHashMap<>(Map.of(
            new ServerId("b"), new AgentVersion(AgentVersion.LEVEL, "new"),
            new ServerId("c"), new AgentVersion(AgentVersion.LEVEL, "new")));

    volatile ImmutableSortedSet<Exclusion> exclusions = ImmutableSortedSet.of();
    volatile Map<ServerId, ServerConditions> conditions = Map.of();

    /** Answers whether moves are complete. */
    volatile Predicate<List<Move>> arrival = moves -> true;

    /** Whether the data have the settings in force. */
    volatile BooleanSupplier hasRestarted = () -> true;

    /** Answers which servers have not acted on the agreement. */
    volatile Supplier<List<ServerId>> behind = List::of;

    volatile List<FormerOwner> lingering = List.of();

    /** Runs once, between the planning of the next change and its proposal. */
    volatile Runnable beforeProposal = () -> {};

    private final Map<ServerId, KeyExchange> others = new TreeMap<>();

    InstantCluster(Path folder) {
        this(folder, "127.0.0.1");
    }

    InstantCluster(Path folder, String address) {
        this(folder, address, Duration.ofMinutes(1));
    }

    InstantCluster(Path folder, String address, Duration retryTimeout) {
        Path file = folder.resolve("flip.json");
        ReadResult read = ConfigurationFile.read(
                FILE.replace("127.0.0.1", address).formatted(folder), file, new LocalIdSource.Named("a"), false);
        settings = ((ReadResult.Accepted) read).settings();
        document = DocumentDraft.first(settings.clusterSpec());
        keys = new ClusterKeys(settings, this, TIMEOUT);
        host = new HostValidator(
                settings,
                ProgramAllowlist.of(
                        settings.scriptsDirs(),
                        settings.specOfFile(),
                        settings.dataDir(),
                        new AgreedSpecReader(settings.self())),
                it -> hasPrograms
                        ? new ScriptResolver.Found.Script(folder)
                        : new ScriptResolver.Found.Missing("none here"),
                it -> witnessFailure);
        commandExecutor = new CommandExecutor(file, host, this, keys, TIMEOUT, retryTimeout);
        commandExecutor.setElectionSource(() -> elections);
    }

    /** Sets the locks of the cluster, sorted by path. */
    void setLocks(LockReport... locks) {
        elections = elections.with(List.of(), List.of(locks));
    }

    /** Gives an order. Its fields have apostrophes for quotes. */
    CommandResponse order(String fields) {
        CommandResponse first = commandExecutor
                .execute(CommandRequest.of("{" + fields.replace('\'', '"') + "}"), new Caller("ann"))
                .join();
        return first.operation().isEmpty()
                ? first
                : Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .until(
                                () -> commandExecutor.operation(first.operation()),
                                it -> it.operation().isEmpty());
    }

    /** Has a server keep its present keys, whatever is agreed later. */
    synchronized void keepKeys(ServerId server) {
        List<String> kept = keys.secrets();
        others.put(server, new KeyExchange(server, this, () -> kept, TIMEOUT));
    }

    Agreed now() {
        ClusterSpec inForce = document;
        View view = AssumedViews.allUp(inForce).with(exclusions, conditions);
        return new Agreed(view.with(PlacementRules.place(inForce, view, inForce, view)), inForce, true);
    }

    @Override
    public List<FormerOwner> lingering() {
        return lingering;
    }

    @Override
    public Optional<Agreed> agreed() {
        return Optional.of(now());
    }

    /** This cluster has no steps, so it has a snapshot every few milliseconds. */
    @Override
    public <T> Optional<T> await(Supplier<Optional<T>> question, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<T> answer = question.get();
        while (answer.isEmpty() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(SNAPSHOT_PERIOD.toNanos());
            answer = question.get();
        }
        return answer;
    }

    @Override
    public Optional<String> whyNot(ClusterSpec next) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<ProposalEnded> propose(long base, ClusterSpec next) {
        Runnable competitor = beforeProposal;
        beforeProposal = () -> {};
        competitor.run();
        if (base != document.configuration().version()) {
            return CompletableFuture.completedFuture(
                    new ProposalEnded(next.configuration().configVersion(), ProposalEnded.Outcome.OVERTAKEN, ""));
        }
        document = next;
        keys.reconcile(now());
        return CompletableFuture.completedFuture(
                new ProposalEnded(next.configuration().configVersion(), ProposalEnded.Outcome.CONFIRMED, ""));
    }

    @Override
    public void fileRead(ClusterSpec file) {}

    @Override
    public List<ServerId> behind(long epoch) {
        return behind.get();
    }

    @Override
    public Observations observations() {
        return Observations.flawless(document, now().view());
    }

    @Override
    public Map<ServerId, AgentVersion> versions() {
        return versions;
    }

    @Override
    public Set<ServerId> outdated() {
        return outdated;
    }

    @Override
    public Set<ServerId> workingVoters() {
        return Sets.difference(now().view().voters(), silent);
    }

    @Override
    public Set<DatumName> failingScripts() {
        return Set.copyOf(failingScripts);
    }

    @Override
    public void confirmStopped(ImmutableSortedSet<DatumName> names) {
        failingScripts.removeAll(names);
    }

    @Override
    public boolean hasArrived(List<Move> moves) {
        return arrival.test(moves);
    }

    @Override
    public boolean hasArrivedAsConfigured(List<Move> moves) {
        return hasArrived(moves) && hasRestarted.getAsBoolean();
    }

    @Override
    public synchronized void send(ServerId to, Message.Body body) {
        if (body instanceof Message.ValidationRequest request && !silent.contains(to)) {
            commandExecutor
                    .validator()
                    .received(to, new Message.ValidationResult(request.nonce(), "", failedChecks(to)));
        }
        others.computeIfAbsent(to, it -> new KeyExchange(it, this, keys::secrets, TIMEOUT))
                .received(settings.self(), body)
                .ifPresent(answer -> keys.received(to, answer));
    }

    @Override
    public List<NetworkPaths.LostPath> lostPaths() {
        return lostPaths;
    }

    @Override
    public void useKeys(KeyRing ring) {}

    @Override
    public List<Message.FailedCheck> tryChecks(ClusterSpec next, List<NewCheck> checks) {
        return failedChecks(settings.self());
    }

    private ImmutableList<Message.FailedCheck> failedChecks(ServerId server) {
        return failing.contains(server.value())
                ? ImmutableList.of(new Message.FailedCheck("ip", 0, "Connection refused"))
                : ImmutableList.of();
    }
}
