package flip.lab.check;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Everything that is really held, on all servers. No server can know all of that. */
public final class Holds {
    private final TreeMap<DatumStep, TreeMap<ServerId, Hold>> byThing = new TreeMap<>();
    private final TreeMap<DatumName, ServerId> lastOwners = new TreeMap<>();

    /** Addresses that answer no ARP and accept no connection any more, but are still on their host. */
    private final Table<ServerId, DatumStep, Hold> lingering = TreeBasedTable.create();

    private final List<Consumer<DatumName>> listeners = new ArrayList<>();

    /** Calls the listener whenever a server may have begun or ceased to serve a datum. */
    public void onServiceChange(Consumer<DatumName> listener) {
        listeners.add(listener);
    }

    /** Notes the success of an {@code alive}, or the start of a {@code down}. */
    public void setServing(ServerId server, DatumStep step, boolean isServing) {
        of(server, step).ifPresent(it -> it.setServing(isServing));
        listeners.forEach(it -> it.accept(step.datum()));
    }

    /** An {@code alive} starts in that incarnation of the server, by a script or by a driver. */
    public void begin(ServerId server, DatumStep step, Incarnation incarnation) {
        lastOwners.put(step.datum(), server);
        lingering.remove(server, step);
        Hold hold = new Hold(server, step, incarnation);
        Hold before = byThing.computeIfAbsent(step, unknown -> new TreeMap<>()).put(server, hold);
        if (before != null && before.incarnation().equals(incarnation)) {
            hold.markRepair();
        }
    }

    /** A {@code linger} succeeded, so the server is no owner any more. */
    public void linger(ServerId server, DatumStep step) {
        Hold hold = of(server, step).orElseThrow();
        end(server, step);
        lingering.put(server, step, hold);
    }

    /** A {@code linger} starts for a suspended address, which may be on the host again from now on. */
    public void resume(ServerId server, DatumStep step, Incarnation incarnation) {
        lingering.put(server, step, new Hold(server, step, incarnation));
    }

    /** Returns the addresses that linger on that server. */
    public Map<DatumStep, Hold> lingering(ServerId server) {
        return Collections.unmodifiableMap(lingering.row(server));
    }

    /** A {@code down} succeeded. */
    public void end(ServerId server, DatumStep step) {
        lingering.remove(server, step);
        TreeMap<ServerId, Hold> holders = byThing.get(step);
        if (holders != null) {
            holders.remove(server);
            listeners.forEach(it -> it.accept(step.datum()));
        }
    }

    /** A {@code down} of that thing ends at that moment. It fails, or takes longer than the guard allows. */
    public void failsAt(ServerId server, DatumStep step, Duration moment) {
        of(server, step)
                .or(() -> Optional.ofNullable(lingering.get(server, step)))
                .ifPresent(hold -> hold.failsAt(moment));
    }

    /** From now on, nobody can run {@code down} for that thing. */
    public void blockRelease(ServerId server, DatumStep step, ReleaseBlocker why) {
        of(server, step).ifPresent(hold -> hold.hinder(why));
    }

    /** From now on, nobody can run {@code down} for anything on that server. */
    public void blockRelease(ServerId server, ReleaseBlocker why) {
        byServer(server).forEach(hold -> hold.hinder(why));
    }

    /** From now on, nobody can run {@code down} for what scripts acquired on that server. */
    public void blockScripts(ServerId server, ReleaseBlocker why) {
        byServer(server).stream().filter(hold -> !hold.isDriven()).forEach(hold -> hold.hinder(why));
    }

    /** The reason is gone, for everything on that server. */
    public void free(ServerId server, ReleaseBlocker why, Duration now) {
        byServer(server).forEach(hold -> hold.free(why, now));
    }

    /** The reason is gone, for that thing. */
    public void free(ServerId server, DatumStep step, ReleaseBlocker why, Duration now) {
        of(server, step).ifPresent(hold -> hold.free(why, now));
    }

    /** The server hears another host claim that thing. */
    public void contest(ServerId server, DatumName datum) {
        of(datum).stream().filter(hold -> hold.server().equals(server)).forEach(Hold::contest);
    }

    /** The host is gone, with all that it held. */
    public void wipe(ServerId server) {
        byServer(server).forEach(it -> end(server, it.datumStep()));
        lingering.row(server).clear();
    }

    /** Hold of that thing on that server. */
    public Optional<Hold> of(ServerId server, DatumStep step) {
        TreeMap<ServerId, Hold> holders = byThing.get(step);
        return holders == null ? Optional.empty() : Optional.ofNullable(holders.get(server));
    }

    /** All holds of all steps of a datum. */
    public List<Hold> of(DatumName datum) {
        return byThing
                .subMap(new DatumStep(datum, Step.DRIVER), true, new DatumStep(datum, Step.JOB), true)
                .values()
                .stream()
                .flatMap(holders -> holders.values().stream())
                .toList();
    }

    /** Server that began to acquire the datum last. */
    public Optional<ServerId> lastOwner(DatumName datum) {
        return Optional.ofNullable(lastOwners.get(datum));
    }

    /** All holds of that server. */
    public List<Hold> byServer(ServerId server) {
        return byThing.values().stream()
                .map(holders -> Optional.ofNullable(holders.get(server)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** The holds of scripts on that server. This is asked for each answer to a ping, so it must be quick. */
    Set<Hold> ofScripts(ServerId server) {
        Set<Hold> holds = new LinkedHashSet<>();
        byThing.forEach((step, holders) -> {
            Hold hold = step.step() == Step.SCRIPTS ? holders.get(server) : null;
            if (hold != null) {
                holds.add(hold);
            }
        });
        return holds;
    }

    /** All holds. */
    public List<Hold> all() {
        return byThing.values().stream()
                .flatMap(holders -> holders.values().stream())
                .toList();
    }
}
