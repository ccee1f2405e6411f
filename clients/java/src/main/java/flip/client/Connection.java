package flip.client;

import flip.client.WaitReason.Code;
import java.io.IOException;
import java.net.BindException;
import java.net.ProtocolException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection to an agent, with the thread that pings and reconnects. It ends with its last election.
 *
 * <p>Elections share a connection if they have the same socket and ttl. Other ttls get their own, because the agent
 * applies the smallest one to the whole connection.
 *
 * <p>This object's monitor guards its state and that of its elections. Nothing blocks or calls a listener under it.
 */
final class Connection {
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(250);
    private static final Duration REJOIN_DELAY = Duration.ofSeconds(1);

    private record Key(Path socket, Duration ttl, Supplier<Timestamp> clock) {}

    /** Lock this before a connection, never after. */
    private static final Map<Key, Connection> OPEN = new HashMap<>();

    private final Key key;

    /** The elections that the agent does not have, in the order in which they will join. */
    private final Set<Election> pending = new LinkedHashSet<>();

    /** The elections that the agent has, by ref. */
    private final Map<Long, Election> joined = new LinkedHashMap<>();

    /** The refs whose {@code leave} is still to be sent. */
    private final Deque<Long> leaves = new ArrayDeque<>();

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
                    .add(request, listener);
        }
    }

    private static Connection start(Key key) {
        Connection connection = new Connection(key);
        Thread thread = new Thread(connection::run, "flip-client-connection");
        thread.setDaemon(true);
        thread.start();
        return connection;
    }

    private synchronized Election add(String request, ElectionListener listener) {
        Election election = new Election(this, request, listener);
        pending.add(election);
        if (waitReason != null) {
            election.onWait(waitReason);
        }
        wakeUp();
        return election;
    }

    /** Takes an election from the agent. It joins again unless it is closed. */
    synchronized void leave(Election election) {
        if (pending.remove(election)) {
            election.onLeft();
        }
        joined.forEach((ref, each) -> {
            if (each == election && !leaves.contains(ref)) {
                leaves.add(ref);
            }
        });
        wakeUp();
    }

    Timestamp now() {
        return key.clock.get();
    }

    synchronized Duration remainingPermit() {
        return permit.remaining(now());
    }

    /** Returns whether there is a permit, and nothing has gone wrong since it came. */
    synchronized boolean isPermitted() {
        return waitReason == null && !remainingPermit().isZero();
    }

    synchronized String describeWait() {
        return waitReason == null ? "the agent has not said who leads" : waitReason.message();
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
            LockSupport.parkNanos(RECONNECT_DELAY.toNanos());
        }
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
        Timestamp now = key.clock.get();
        for (String line : opened.read()) {
            onEvent(JsonObject.parse(line), now);
        }
        sendRequests(opened, now);
        if (permit.untilNextPing(now).isZero()) {
            opened.write("{\"op\":\"ping\",\"n\":" + permit.ping(now) + "}");
        }
        if (permit.isAgentSilent()) {
            report(Code.NO_AGENT, "the agent at " + key.socket + " does not answer");
        }
        if (joined.values().stream().noneMatch(Election::hasLed)) {
            return permit.untilNextPing(now);
        }
        if (permit.untilLoss(now).isZero()) {
            throw new IOException("the permit ran out");
        }
        return Collections.min(List.of(permit.untilNextPing(now), permit.untilLoss(now)));
    }

    private void sendRequests(LineChannel opened, Timestamp now) throws IOException {
        while (!leaves.isEmpty() && permit.hasRoomForRequest()) {
            opened.write("{\"op\":\"leave\",\"ref\":" + leaves.remove() + "}");
            permit.requestSent();
        }
        if (refusedAt != null && !refusedAt.hasElapsed(REJOIN_DELAY, now)) {
            return;
        }
        for (Election election : List.copyOf(pending)) {
            if (election.mayJoin(now) && permit.hasRoomForRequest()) {
                pending.remove(election);
                joined.put(++lastRef, election);
                opened.write("{\"ref\":" + lastRef + "," + election.request + "}");
                permit.requestSent();
            }
        }
    }

    private void onEvent(JsonObject event, Timestamp now) throws IOException {
        String kind = event.text("event");
        if (event.has("ref")) {
            onElectionEvent(kind, event, now);
        } else if (kind.equals("permit")) {
            permit.answered(event.number("n"), true, now);
            waitReason = null;
            joined.values().forEach(Election::update);
        } else if (kind.equals("wait")) {
            permit.answered(event.number("n"), false, now);
            report(Code.parse(event.text("reason")), event.text("message"));
        } else if (kind.equals("error")) {
            throw new IOException(event.text("message"));
        }
    }

    private void onElectionEvent(String kind, JsonObject event, Timestamp now) throws ProtocolException {
        long ref = event.number("ref");
        Election election = joined.get(ref);
        if (election == null) {
            return;
        }
        switch (kind) {
            case "selected" -> election.onLock(event.number("token"));
            case "changed" -> election.onLeader(event.has("leader") ? leader(event.object("leader")) : null);
            case "left" -> detach(ref);
            case "error" -> {
                Code code = Code.parse(event.text("code"));
                if (refusal == null || refusal.code() != code) {
                    refusal = new WaitReason(code, event.text("message"));
                }
                refusedAt = now;
                election.onWait(refusal);
                detach(ref);
            }
            default -> {} // A later agent may know more events.
        }
    }

    private static Leader leader(JsonObject json) throws ProtocolException {
        return new Leader(json.text("id"), json.text("value"), json.text("server"), json.number("token"));
    }

    private synchronized void onFailure(Exception failure) {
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
        // E1: lock and permit must come from the same connection.
        channel = null;
        permit = new Permit();
        List.copyOf(joined.keySet()).forEach(this::detach);
    }

    /** Records that the agent no longer has this ref. */
    private void detach(long ref) {
        Election election = Objects.requireNonNull(joined.remove(ref));
        leaves.remove(ref);
        if (election.isLeaving()) {
            election.onLeft();
        } else {
            pending.add(election);
            election.onLoss();
        }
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
