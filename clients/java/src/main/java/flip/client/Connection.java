package flip.client;

import flip.client.WaitReason.Code;
import java.io.IOException;
import java.net.BindException;
import java.net.ProtocolException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connection to an agent, with the thread that pings and reconnects. It ends with its last election.
 *
 * <p>Elections share a connection if they have the same socket and ttl. Other ttls get their own, because the agent
 * applies the smallest one to the whole connection.
 *
 * <p>A permit outlasts the socket. A leader keeps its lock while it is pending, and resumes it with its next join.
 *
 * <p>This object's monitor guards its state and that of its elections. Nothing blocks or calls a listener under it.
 */
final class Connection {
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(250);
    private static final Duration REJOIN_DELAY = Duration.ofSeconds(1);

    /**
     * Time between a leader's tries to connect, or to get a refused permit. It is short, because the last permit is
     * running out.
     */
    private static final Duration LEADER_RETRY_DELAY = Duration.ofMillis(50);

    /** Age up to which a permit shows that the agent knows the present leaders. That time is four ping periods. */
    private static final Duration MAX_CONTACT_AGE = Duration.ofSeconds(1);

    /** Ends a socket on purpose. After one leader's grace, the agent refuses permits to all elections of its socket. */
    private static final class OverdueLeaderException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private record Key(Path socket, Duration ttl, Supplier<Timestamp> clock) {}

    /** Lock this before a connection, never after. */
    private static final Map<Key, Connection> OPEN = new HashMap<>();

    private final Key key;

    /** The elections that the agent does not have, in the order in which they will join. */
    private final Set<Election> pending = new LinkedHashSet<>();

    /** The elections that the agent has, by ref. */
    private final Map<Long, Election> joined = new LinkedHashMap<>();

    /** The joined refs whose {@code leave} was sent. */
    private final Set<Long> leaving = new HashSet<>();

    private long lastRef;
    private Permit permit = new Permit();
    private @Nullable LineChannel channel;
    private @Nullable WaitReason waitReason;
    private @Nullable WaitReason refusal;
    private @Nullable Timestamp refusedAt;

    private Connection(Key key) {
        this.key = key;
    }

    /** Starts an election on the connection that fits its options. */
    static Election enter(
            ElectionOptions options, Supplier<Timestamp> clock, String request, ElectionListener listener) {
        synchronized (OPEN) {
            return OPEN.computeIfAbsent(new Key(options.socket, options.ttl, clock), Connection::start)
                    .add(options, request, listener);
        }
    }

    private static Connection start(Key key) {
        Connection connection = new Connection(key);
        Thread thread = new Thread(connection::run, "flip-client-connection");
        thread.setDaemon(true);
        thread.start();
        return connection;
    }

    private synchronized Election add(ElectionOptions options, String request, ElectionListener listener) {
        Election election = new Election(this, options, request, listener);
        pending.add(election);
        if (waitReason != null) {
            election.onWait(waitReason);
        }
        wakeUp();
        return election;
    }

    /** Ends an election whose listener is done. One that the agent has, or that has a lock, must still leave. */
    synchronized void remove(Election election) {
        if (!election.hasLock() && pending.remove(election)) {
            election.onLeft();
        }
        wakeUp();
    }

    Timestamp now() {
        return key.clock.get();
    }

    /** Returns whether a permit has just come, and nothing has gone wrong since. */
    synchronized boolean isInContact() {
        Timestamp grantedAt = permit.grantedAt();
        return waitReason == null && grantedAt != null && !grantedAt.hasElapsed(MAX_CONTACT_AGE, now());
    }

    synchronized @Nullable WaitReason waitReason() {
        return waitReason;
    }

    synchronized void wakeUp() {
        if (channel != null) {
            channel.wakeUp();
        }
    }

    private void run() {
        while (!retireIfUnused()) {
            try (LineChannel opened = new LineChannel()) {
                opened.connect(key.socket);
                serve(opened);
                return;
            } catch (IOException | RuntimeException e) {
                onFailure(e);
            }
            LockSupport.parkNanos(untilReconnect().toNanos());
        }
    }

    private synchronized Duration untilReconnect() {
        Timestamp now = now();
        checkPermits(now);
        return untilFirstStop(pending.stream().anyMatch(Election::hasLock) ? LEADER_RETRY_DELAY : RECONNECT_DELAY, now);
    }

    private void serve(LineChannel opened) throws IOException {
        for (Duration timeout = step(opened); !retireIfUnused(); timeout = step(opened)) {
            try {
                opened.await(timeout);
            } catch (IOException e) {
                step(opened); // The agent's last line says more than a broken pipe.
                throw e;
            }
        }
    }

    private boolean retireIfUnused() {
        synchronized (OPEN) {
            synchronized (this) {
                return pending.isEmpty() && joined.isEmpty() && OPEN.remove(key, this);
            }
        }
    }

    /** Does all that is due, and returns the time until the next step. */
    private synchronized Duration step(LineChannel opened) throws IOException {
        channel = opened;
        List<String> lines = opened.read();
        // E1: the clock is read after the lines. So no line can save a permit that ended before it came.
        Timestamp now = now();
        checkPermits(now);
        for (String line : lines) {
            onEvent(JsonObject.parse(line), now);
        }
        sendRequests(opened, now);
        if (permit.untilNextPing(now).isZero()) {
            opened.write("{\"op\":\"ping\",\"n\":" + permit.ping(now) + "}");
        }
        if (permit.isAgentSilent()) {
            report(Code.NO_AGENT, "the agent at " + key.socket + " does not answer");
        }
        return untilFirstStop(permit.untilNextPing(now), now);
    }

    private void checkPermits(Timestamp now) {
        joined.values().forEach(election -> election.checkPermit(now));
        for (Election election : List.copyOf(pending)) {
            election.checkPermit(now);
            settle(election);
        }
    }

    /** Gives up the lock of a pending election that cannot resume it. A closed election is over then. */
    private void settle(Election election) {
        if (election.hasLock() && !election.hasPermit()) {
            election.dropLock();
        }
        if (election.isListenerDone() && !election.hasLock()) {
            pending.remove(election);
            election.onLeft();
        }
    }

    /** Returns the time until a leader must be told to stop, or the limit if that is shorter. */
    private Duration untilFirstStop(Duration limit, Timestamp now) {
        return Stream.concat(pending.stream(), joined.values().stream())
                .filter(Election::mayWork)
                .map(election -> election.untilStop(now))
                .reduce(limit, (first, second) -> Collections.min(List.of(first, second)));
    }

    private void sendRequests(LineChannel opened, Timestamp now) throws IOException {
        for (Map.Entry<Long, Election> entry : joined.entrySet()) {
            if (entry.getValue().mustLeave() && permit.hasRoomForRequest() && leaving.add(entry.getKey())) {
                opened.write("{\"op\":\"leave\",\"ref\":" + entry.getKey() + "}");
                permit.requestSent();
            }
        }
        if (refusedAt != null && !refusedAt.hasElapsed(REJOIN_DELAY, now)) {
            return;
        }
        for (Election election : List.copyOf(pending)) {
            if (election.mayJoin(now) && permit.hasRoomForRequest()) {
                pending.remove(election);
                joined.put(++lastRef, election);
                opened.write("{\"ref\":" + lastRef + "," + election.request() + "}");
                permit.requestSent();
            }
        }
    }

    private void onEvent(JsonObject event, Timestamp now) throws IOException {
        String kind = event.text("event");
        if (event.has("ref")) {
            onElectionEvent(kind, event, now);
        } else if (kind.equals("permit")) {
            permit.answered(event.number("n"), true);
            waitReason = null;
            joined.values().forEach(election -> election.onPermit(permit.grantedAt(), now));
        } else if (kind.equals("wait")) {
            permit.answered(event.number("n"), false);
            onWait(Code.parse(event.text("reason")), event.text("message"), now);
        } else if (kind.equals("error")) {
            throw new IOException(event.text("message"));
        }
    }

    private void onWait(Code code, String message, Timestamp now) throws OverdueLeaderException {
        if (code == Code.RESIGNED
                && joined.size() > 1
                && joined.values().stream().anyMatch(election -> election.isOverdue(now))) {
            throw new OverdueLeaderException();
        }
        if (joined.values().stream().anyMatch(Election::mayWork)) {
            permit.pingAfter(LEADER_RETRY_DELAY);
        }
        report(code, message);
    }

    private void onElectionEvent(String kind, JsonObject event, Timestamp now) throws ProtocolException {
        long ref = event.number("ref");
        Election election = joined.get(ref);
        if (election == null) {
            return;
        }
        switch (kind) {
            case "selected" -> onSelected(election, event.number("token"), now);
            case "changed" -> election.onLeader(event.has("leader") ? leader(event.object("leader")) : null);
            case "resign" -> election.onResign(event.text("message"), now);
            case "left" -> {
                election.dropLock();
                detach(ref);
            }
            case "error" -> {
                onError(election, event.text("code"), event.text("message"), now);
                detach(ref);
            }
            default -> {} // A later agent may know more events.
        }
    }

    private void onSelected(Election election, long token, Timestamp now) {
        if (election.hasLock()) {
            election.onResumed(token);
            permit.pingAfter(Duration.ZERO); // The earlier permits of this socket do not count.
        } else {
            election.onLock(token);
            election.onPermit(permit.grantedAt(), now);
        }
    }

    private void onError(Election election, String word, String message, Timestamp now) {
        if (word.equals("lost")) {
            election.onLost(message);
            return;
        }
        Code code = Code.parse(word);
        if (refusal == null || refusal.code() != code) {
            refusal = new WaitReason(code, message);
        }
        refusedAt = now;
        election.onRefused(refusal);
    }

    private static Leader leader(JsonObject json) throws ProtocolException {
        return new Leader(json.text("id"), json.text("value"), json.text("server"), json.number("token"));
    }

    private synchronized void onFailure(Exception failure) {
        if (!(failure instanceof OverdueLeaderException)) {
            reportFailure(failure);
        }
        // E1: the permits of one socket do not count for the locks of another.
        channel = null;
        permit = new Permit();
        List.copyOf(joined.keySet()).forEach(this::detach);
    }

    private void reportFailure(Exception failure) {
        if (channel != null) {
            report(Code.DISCONNECTED, "the connection to %s has ended: %s".formatted(key.socket, failure.getMessage()));
        } else if (failure instanceof BindException) { // The JDK's name for EACCES.
            report(
                    Code.NO_PERMISSION,
                    "this user may not open %s: add the user to the group flip-elect".formatted(key.socket));
        } else {
            report(
                    Code.NO_AGENT,
                    "no agent listens on %s (%s): start one, or set FLIP_ELECT_SOCKET"
                            .formatted(key.socket, failure.getMessage()));
        }
    }

    /** Records that the agent no longer has this ref. */
    private void detach(long ref) {
        Election election = Objects.requireNonNull(joined.remove(ref));
        leaving.remove(ref);
        pending.add(election);
        election.onDetached();
        settle(election);
    }

    private void report(Code code, String message) {
        if (waitReason == null || waitReason.code() != code) {
            WaitReason reason = new WaitReason(code, message);
            waitReason = reason;
            pending.forEach(election -> election.onWait(reason));
            joined.values().forEach(election -> election.onWait(reason));
        }
    }
}
