package flip.lab.sim;

import flip.lab.check.OneLeader;
import flip.lab.check.Violation;
import flip.membership.protocol.Moment;
import flip.systems.election.ClientEvent;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionLimits;
import flip.systems.election.Leader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Program that takes part in elections over one connection, as docs/reference/elections.md asks. It also checks E3: a
 * leader is lost only after trouble with its own program or agent.
 */
final class SimProgram {
    private static final long PING_INTERVAL_NANOS = 250_000_000;

    /** Longest time from trouble until the program has noticed the loss that it causes. */
    private static final long MAX_LOSS_DELAY_NANOS = ElectionLimits.PERMIT.toNanos() + 2 * PING_INTERVAL_NANOS;

    /** Virtual time in which the slowest wall clock counts a permit. */
    private static final long WALL_PERMIT_NANOS = Math.round(ElectionLimits.PERMIT.toNanos() / (1 - Clock.MAX_DRIFT));

    /** Ids are only labels, so all candidates have the same. */
    private static final String ID = "worker";

    /** End of a permit, on the monotonic clock and on the wall clock. */
    private record Deadline(Moment monotonic, long wallNanos) {
        static final Deadline PAST = new Deadline(Moment.NEVER, 0);
    }

    /** Candidate or watcher. It joins again on each new connection. */
    final class Entry implements OneLeader.Candidate {
        private final long ref = ++lastRef;
        private final String path;
        private final ClientRequest request;
        private long token;
        private boolean leads;

        /** Last {@code changed} of this connection. */
        private Optional<ClientEvent.Changed> news = Optional.empty();

        private Entry(String path, LongFunction<ClientRequest> requestOfRef) {
            this.path = path;
            request = requestOfRef.apply(ref);
        }

        /** Stops the work, and then leaves. */
        void leave() {
            log(() -> this + " leaves");
            entries.remove(ref);
            forgetLock();
            send(new ClientRequest.Leave(ref));
        }

        private void forgetLock() {
            token = 0;
            leads = false;
            news = Optional.empty();
        }

        boolean isSelected() {
            return token != 0 && hasPermit();
        }

        @Override
        public boolean isSelectedWith(long wanted) {
            return token == wanted && isSelected();
        }

        /** Returns whether the last news names that leader, or that vacancy. */
        boolean knows(Optional<Entry> leader) {
            return news.isPresent() && news.get().leader().equals(leader.map(Entry::asLeader));
        }

        private Leader asLeader() {
            return new Leader(ID, name, host.id(), token);
        }

        boolean isCandidate() {
            return request instanceof ClientRequest.Join;
        }

        /** Token of the lock; 0 without one. */
        long token() {
            return token;
        }

        String path() {
            return path;
        }

        SimProgram program() {
            return SimProgram.this;
        }

        @Override
        public String toString() {
            return (isCandidate() ? "candidate " : "watcher ") + ref + " of " + name + " for " + path;
        }
    }

    private final String name;
    private final SimHost host;
    private final SimElections elections;
    private final Simulation simulation;
    private final OneLeader oneLeader;
    private final Map<Long, Entry> entries = new TreeMap<>();

    /** Permit that each unanswered ping would give. */
    private final TreeMap<Long, Deadline> pings = new TreeMap<>();

    private Optional<SimElector.Connection> connection = Optional.empty();
    private Deadline permit = Deadline.PAST;
    private long lastRef;
    private long lastPing;
    private int retries;
    private int maxRetries = 1;
    private long troubledAtNanos;
    private boolean paused;
    private boolean killed;

    /** Starts a program, which connects at once. */
    SimProgram(String name, SimHost host, SimElections elections, Cluster cluster) {
        this.name = name;
        this.host = host;
        this.elections = elections;
        simulation = cluster.simulation();
        oneLeader = cluster.checks().oneLeader();
        tick();
    }

    Entry join(String path, Duration ttl) {
        return add(new Entry(path, ref -> new ClientRequest.Join(ref, path, ID, name, ttl)));
    }

    Entry watch(String path) {
        return add(new Entry(path, ref -> new ClientRequest.Watch(ref, path)));
    }

    private Entry add(Entry entry) {
        log(() -> entry + " joins");
        entries.put(entry.ref, entry);
        send(entry.request);
        return entry;
    }

    /** Sets how many more pings a leader sends after its permit has ended, before it connects anew. */
    void maxRetries(int count) {
        maxRetries = count;
    }

    /** Pauses or resumes the process. */
    void pause(boolean now) {
        if (paused != now) {
            log(() -> name + (now ? " pauses" : " goes on"));
            paused = now;
        }
    }

    void kill() {
        disconnect("it is killed");
        entries.clear();
        paused = false;
        killed = true;
    }

    /** Stops all work, and closes the connection. The next ping makes a new one. */
    void disconnect(String reason) {
        if (connection.isPresent()) {
            log(() -> name + " disconnects: " + reason);
            connection.get().close();
            connection = Optional.empty();
            entries.values().forEach(Entry::forgetLock);
            permit = Deadline.PAST;
            pings.clear();
        }
    }

    /** Reads a line of the agent. */
    void receive(SimElector.Connection from, ClientEvent event) {
        if (!connection.equals(Optional.of(from))) {
            return;
        }
        if (event instanceof ClientEvent.Permit answer) {
            permit = Objects.requireNonNull(pings.get(answer.n()));
            pings.headMap(answer.n(), true).clear();
        } else if (event instanceof ClientEvent.Selected selected) {
            find(selected.ref()).ifPresent(it -> locked(it, selected.token()));
        } else if (event instanceof ClientEvent.Changed changed) {
            find(changed.ref()).ifPresent(it -> changed(it, changed));
        } else if (event instanceof ClientEvent.Refused) {
            throw new Violation("core", name + " keeps all bounds, and gets " + event);
        }
        entries.values().forEach(this::reportIfSelected);
    }

    private void locked(Entry entry, long token) {
        entry.token = token;
        if (!entry.knows(Optional.of(entry))) {
            throw new Violation("core", entry + " gets token " + token + " after " + entry.news);
        }
    }

    private void changed(Entry entry, ClientEvent.Changed changed) {
        if (entry.token != 0) {
            throw new Violation("E3", entry + " has token " + entry.token + ", and gets " + changed);
        }
        entry.news = Optional.of(changed);
    }

    private void reportIfSelected(Entry entry) {
        if (entry.isSelected()) {
            if (entry.leads) {
                oneLeader.renewed(entry.path, entry, entry.token);
            } else {
                entry.leads = true;
                log(() -> entry + " leads, with token " + entry.token);
                oneLeader.selected(entry.path, entry, entry.token);
            }
        }
    }

    /** Reads the end of a connection. */
    void closed(SimElector.Connection from, String reason) {
        if (connection.equals(Optional.of(from))) {
            if (leads()) {
                requireTrouble("its connection (" + reason + ")");
            }
            disconnect(reason);
        }
    }

    private void tick() {
        if (killed) {
            return;
        }
        simulation.after(PING_INTERVAL_NANOS, this::tick);
        noteTrouble();
        if (isPaused()) {
            return;
        }
        if (hasPermit() || !leads()) {
            retries = 0;
        } else {
            requireTrouble("its permit");
            if (++retries > maxRetries) {
                disconnect("its permit has ended");
            }
        }
        if (connection.isEmpty()) {
            connection = elections.elector(host).map(it -> it.connect(this));
            entries.values().forEach(it -> send(it.request));
        }
        if (connection.isPresent()) {
            pings.put(++lastPing, permitFromNow());
            send(new ClientRequest.Ping(lastPing));
        }
    }

    private void noteTrouble() {
        if (isPaused()) {
            troubledAtNanos = simulation.nowNanos();
        } else if (connection.isPresent()) {
            troubledAtNanos = Math.max(troubledAtNanos, connection.get().troubledAtNanos());
        }
    }

    private void requireTrouble(String loss) {
        noteTrouble();
        if (simulation.nowNanos() - troubledAtNanos > MAX_LOSS_DELAY_NANOS) {
            throw new Violation("E3", name + " leads and loses " + loss + ", while its agent runs with a lease");
        }
    }

    private Deadline permitFromNow() {
        return new Deadline(host.now().plus(ElectionLimits.PERMIT), simulation.nowNanos() + WALL_PERMIT_NANOS);
    }

    private boolean hasPermit() {
        return host.now().isBefore(permit.monotonic()) && simulation.nowNanos() < permit.wallNanos();
    }

    private boolean leads() {
        return entries.values().stream().anyMatch(it -> it.leads);
    }

    /** Finds an entry, unless it has left. */
    private Optional<Entry> find(long ref) {
        return Optional.ofNullable(entries.get(ref));
    }

    private void send(ClientRequest request) {
        connection.ifPresent(it -> it.send(request));
    }

    private void log(Supplier<String> words) {
        simulation.trace().log(simulation.nowNanos(), host.id(), words);
    }

    boolean isPaused() {
        return paused || host.clock().isAsleep();
    }

    List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    SimHost host() {
        return host;
    }
}
