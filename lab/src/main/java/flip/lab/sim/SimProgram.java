package flip.lab.sim;

import flip.lab.check.OneLeader;
import flip.lab.check.Violation;
import flip.membership.protocol.Moment;
import flip.membership.wire.Wire;
import flip.systems.election.ClientEvent;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionLimits;
import flip.systems.election.Leader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Program that takes part in elections over one connection, as docs/reference/elections.md asks. It also checks E3: a
 * leader is lost only after trouble with its own program or agent, and no valid permit is denied its lock.
 */
final class SimProgram {
    private static final long PING_INTERVAL_NANOS = 250_000_000;

    /** Ids are only labels, so all candidates have the same. */
    private static final String ID = "worker";

    /** Sending of a ping, on the monotonic clock and on the wall clock. */
    private record Stamp(Moment monotonic, long wallNanos) {
        static final Stamp NEVER = new Stamp(Moment.NEVER, Long.MIN_VALUE / 2);
    }

    /** Candidate or watcher. It joins again on each new connection. */
    final class Entry implements OneLeader.Candidate {
        private final int number = ++lastEntry;
        private final String path;

        /** Zero for a watcher. */
        private final Duration ttl;

        private final Duration grace;
        private long ref;
        private long token;
        private boolean leads;
        private long leadsSinceNanos;

        /** Set while its lock is from an earlier connection. */
        private boolean resumes;

        private Stamp permit = Stamp.NEVER;

        /** Virtual time at which a leader that was asked to resign has stopped its work. */
        private long stopsAtNanos = Long.MAX_VALUE;

        /** Last {@code changed} of this ref. */
        private Optional<ClientEvent.Changed> news = Optional.empty();

        private Entry(String path, Duration ttl, Duration grace) {
            this.path = path;
            this.ttl = ttl;
            this.grace = grace;
        }

        private void enter() {
            ref = ++lastRef;
            news = Optional.empty();
            long secret = Wire.digest(toString()) | 1;
            send(
                    isCandidate()
                            ? new ClientRequest.Join(ref, path, ID, name, ttl, grace, secret, token, !forks)
                            : new ClientRequest.Watch(ref, path));
        }

        /** Stops the work, and then leaves. */
        void leave() {
            log(() -> this + " leaves");
            entries.remove(this);
            forgetLock();
            send(new ClientRequest.Leave(ref));
        }

        private void rejoin(String reason) {
            log(() -> this + " stops, and joins again: " + reason);
            forgetLock();
            send(new ClientRequest.Leave(ref));
            enter();
        }

        private void forgetLock() {
            token = 0;
            leads = false;
            resumes = false;
            permit = Stamp.NEVER;
            stopsAtNanos = Long.MAX_VALUE;
        }

        private void connectionEnded() {
            news = Optional.empty();
            resumes = leads;
            if (!leads) {
                forgetLock();
            }
        }

        /** A program may work until the very end of its permit. */
        boolean isSelected() {
            return token != 0 && isWithin(permit, ttl);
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

        boolean hasLedFor(Duration time) {
            return isSelected() && simulation.nowNanos() - leadsSinceNanos >= time.toNanos();
        }

        boolean isCandidate() {
            return !ttl.isZero();
        }

        boolean isResuming() {
            return resumes;
        }

        boolean isAskedToResign() {
            return stopsAtNanos != Long.MAX_VALUE;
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
            return (isCandidate() ? "candidate " : "watcher ") + number + " of " + name + " for " + path;
        }
    }

    private final String name;
    private final SimHost host;
    private final SimElections elections;
    private final Simulation simulation;
    private final OneLeader oneLeader;
    private final List<Entry> entries = new ArrayList<>();

    /** The unanswered pings. */
    private final TreeMap<Long, Stamp> pings = new TreeMap<>();

    private Optional<SimElector.Connection> connection = Optional.empty();

    /** Last ping of this connection that got a permit. */
    private Stamp permitted = Stamp.NEVER;

    private int lastEntry;
    private long lastRef;
    private long lastPing;
    private Duration stopTime = Duration.ZERO;
    private long troubledAtNanos;
    private boolean stubborn;
    private boolean forks;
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
        return join(path, ttl, ElectionLimits.DEFAULT_GRACE);
    }

    Entry join(String path, Duration ttl, Duration grace) {
        Entry entry = new Entry(path, ttl, grace);
        log(() -> entry + " joins");
        entries.add(entry);
        entry.enter();
        return entry;
    }

    Entry watch(String path) {
        return join(path, Duration.ZERO);
    }

    /** Makes a program that never gives a lock up by itself. Safety must not depend on that. */
    void stubborn(boolean now) {
        stubborn = now;
    }

    /** Lets a child do the work, which outlives a kill until its permit ends. Call it before the first join. */
    void forks() {
        forks = true;
    }

    /** Sets how long a leader works on after it was asked to resign. */
    void stopTime(Duration time) {
        stopTime = time;
    }

    /** Pauses or resumes the process. */
    void pause(boolean now) {
        if (paused != now) {
            log(() -> name + (now ? " pauses" : " goes on"));
            paused = now;
            disturb();
        }
    }

    void kill() {
        disturb();
        disconnect("it is killed");
        if (!forks) {
            entries.forEach(Entry::forgetLock);
        }
        entries.clear();
        paused = false;
        killed = true;
    }

    /** Notes a fault of this program, which may have been given any lock that it waits for. */
    void disturb() {
        entries.stream().filter(Entry::isCandidate).forEach(it -> elections.disturb(it.path));
    }

    /** The host has crashed. The program starts anew, and knows of no lock. */
    void restart() {
        disconnect("its host crashes");
        entries.forEach(Entry::forgetLock);
    }

    /** Closes the connection. The next ping makes a new one, and leaders resume there. */
    void disconnect(String reason) {
        if (connection.isPresent()) {
            log(() -> name + " disconnects: " + reason);
            connection.get().close();
            connection = Optional.empty();
            entries.forEach(Entry::connectionEnded);
            permitted = Stamp.NEVER;
            pings.clear();
            troubledAtNanos = simulation.nowNanos();
        }
    }

    /** Reads a line of the agent. */
    void receive(SimElector.Connection from, ClientEvent event) {
        if (!connection.equals(Optional.of(from))) {
            return;
        }
        if (event instanceof ClientEvent.Permit answer) {
            permitted = Objects.requireNonNull(pings.get(answer.n()));
            pings.headMap(answer.n(), true).clear();
            entries.stream().filter(it -> it.token != 0 && !it.resumes).forEach(it -> it.permit = permitted);
        } else if (event instanceof ClientEvent.Selected selected) {
            find(selected.ref()).ifPresent(it -> locked(it, selected.token()));
        } else if (event instanceof ClientEvent.Changed changed) {
            find(changed.ref()).ifPresent(it -> changed(it, changed));
        } else if (event instanceof ClientEvent.Resign resign) {
            find(resign.ref())
                    .ifPresent(it ->
                            it.stopsAtNanos = Math.min(it.stopsAtNanos, simulation.nowNanos() + stopTime.toNanos()));
        } else if (event instanceof ClientEvent.Refused refused) {
            refused(refused);
        }
        entries.forEach(this::reportIfSelected);
    }

    private void locked(Entry entry, long token) {
        if (entry.resumes && entry.token != token) {
            throw new Violation("E3", entry + " resumes token " + entry.token + ", and gets " + token);
        }
        if (entry.resumes && !entry.isSelected()) {
            entry.rejoin("its permit ended before it could resume");
            return;
        }
        entry.token = token;
        entry.resumes = false;
        if (permitted.wallNanos() > entry.permit.wallNanos()) {
            entry.permit = permitted;
        }
        if (!entry.knows(Optional.of(entry))) {
            throw new Violation("core", entry + " gets token " + token + " after " + entry.news);
        }
    }

    private void changed(Entry entry, ClientEvent.Changed changed) {
        if (entry.token != 0 && !entry.resumes) {
            throw new Violation("E3", entry + " has token " + entry.token + ", and gets " + changed);
        }
        entry.news = Optional.of(changed);
    }

    private void refused(ClientEvent.Refused refused) {
        Optional<Entry> entry = find(refused.ref());
        if (entry.isEmpty()) {
            return; // Its leave has crossed the denial.
        }
        if (refused.refusal() == ClientEvent.Refusal.BAD_TTL && entry.get().ttl.toMillis() > refused.bound()) {
            log(() -> entry.get() + " gives up, because its ttl is above max_ttl");
            entries.remove(entry.get());
            return;
        }
        if (refused.refusal() != ClientEvent.Refusal.LOST || !entry.get().resumes) {
            throw new Violation("core", name + " keeps all bounds, and gets " + refused);
        }
        if (entry.get().isSelected() && !elections.hadStaleResume(entry.get().path, entry.get().token)) {
            throw new Violation("E3", entry.get() + " has a valid permit, and cannot resume");
        }
        log(() -> entry.get() + " has lost its lock");
        entry.get().forgetLock();
        entry.get().enter();
    }

    private void reportIfSelected(Entry entry) {
        if (entry.isSelected()) {
            if (entry.leads) {
                oneLeader.renewed(entry.path, entry, entry.token);
            } else {
                entry.leads = true;
                entry.leadsSinceNanos = simulation.nowNanos();
                log(() -> entry + " leads, with token " + entry.token);
                oneLeader.selected(entry.path, entry, entry.token);
            }
        }
    }

    /** Reads the end of a connection. */
    void closed(SimElector.Connection from, String reason) {
        if (connection.equals(Optional.of(from))) {
            entries.stream()
                    .filter(it -> it.leads)
                    .forEach(it -> requireTrouble(it, "its connection (" + reason + ")"));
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
        if (!stubborn) {
            entries.stream().filter(it -> it.leads).toList().forEach(this::stopIfDue);
        }
        if (connection.isEmpty()) {
            connection = elections.elector(host).map(it -> it.connect(this));
            entries.forEach(Entry::enter);
        }
        entries.stream().filter(it -> it.resumes).forEach(it -> elections.resumes(it.path, it.token));
        if (connection.isPresent()) {
            pings.put(++lastPing, stampNow());
            send(new ClientRequest.Ping(lastPing));
        }
    }

    private void stopIfDue(Entry leader) {
        if (simulation.nowNanos() >= leader.stopsAtNanos) {
            leader.rejoin("it was asked to resign");
        } else if (!isWithin(leader.permit, leader.ttl.multipliedBy(2).dividedBy(3))) {
            requireTrouble(leader, "its permit");
            leader.rejoin("two thirds of its permit are over");
        }
    }

    private void noteTrouble() {
        if (isPaused() || connection.isEmpty() || entries.stream().anyMatch(it -> it.resumes || it.isAskedToResign())) {
            troubledAtNanos = simulation.nowNanos();
        } else {
            troubledAtNanos = Math.max(troubledAtNanos, connection.get().troubledAtNanos());
        }
    }

    /** A connection is closed for its shortest ttl, and so within that of this leader. */
    private void requireTrouble(Entry leader, String loss) {
        noteTrouble();
        if (simulation.nowNanos() - troubledAtNanos > leader.ttl.toNanos()) {
            throw new Violation("E3", leader + " leads and loses " + loss + ", while its agent runs with a lease");
        }
    }

    private Stamp stampNow() {
        return new Stamp(host.now(), simulation.nowNanos());
    }

    /** The wall clock is the slowest that there may be. */
    private boolean isWithin(Stamp sentAt, Duration length) {
        long wallEndNanos = sentAt.wallNanos() + Math.round(length.toNanos() / (1 - Clock.MAX_DRIFT));
        return host.now().isBefore(sentAt.monotonic().plus(length)) && simulation.nowNanos() < wallEndNanos;
    }

    /** Finds an entry, unless that ref has ended. */
    private Optional<Entry> find(long ref) {
        return entries.stream().filter(it -> it.ref == ref).findFirst();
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

    boolean hasExited() {
        return killed;
    }

    List<Entry> entries() {
        return List.copyOf(entries);
    }

    SimHost host() {
        return host;
    }
}
