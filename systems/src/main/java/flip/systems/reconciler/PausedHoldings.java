package flip.systems.reconciler;

import flip.membership.Notice;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The data that this server has held during the present pause, and that it may therefore take back.
 *
 * <p>A pause means that flip leaves everything as it is. But a server that loses its lease must still release its data,
 * because the others may end the pause without it (I3). If the network then returns, leaving everything as it is would
 * turn a gap of two seconds into an outage that lasts until {@code flip resume}. So this is the one case in which the
 * {@link Acquirer} starts {@code alive} during a pause. All its usual conditions apply (I4), and these in addition:
 *
 * <ul>
 *   <li>The pause has lasted ever since this server held the group. Otherwise another server may have had it, and a
 *       pause runs no fence that would stop that server.
 *   <li>The operator has not taken over: no datum of the group was removed by hand, has failed or has new settings.
 *   <li>No {@code alive} script of the user would have to run. flip cannot see that the operator has stopped such a
 *       service and started it on another server, so it would start a second copy.
 *   <li>No other machine answers for the address, because the operator may have put it there by hand.
 * </ul>
 *
 * <p>A job that had finished is not started again, but the address in front of it is taken back.
 */
final class PausedHoldings {
    private final DesiredState desiredState;
    private final Holdings holdings;
    private final List<Action> actions;
    private final Map<DatumName, ConfiguredDatum> held = new TreeMap<>();

    /** Those of them whose job had finished. */
    private final Set<DatumName> finished = new TreeSet<>();

    /** Data for which a probe was sent since they were released, under the present lease. */
    private final Set<DatumName> probed = new TreeSet<>();

    /** Those of them for which nobody has answered. */
    private final Set<DatumName> free = new TreeSet<>();

    PausedHoldings(DesiredState desiredState, Holdings holdings, List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.actions = actions;
    }

    /** Takes the plan from before the one that has just come into force. */
    void planned(Plan before) {
        Plan plan = desiredState.plan();
        if (!desiredState.isPaused() || !isNoRevisionMissed(before, plan)) {
            held.clear();
            finished.clear();
            forgetProbes();
        }
        if (desiredState.isPaused()) {
            holdings.all().stream()
                    .filter(it -> it.position() == 0 && holdings.state(it.name()) == HoldingState.ALIVE)
                    .forEach(it -> held.put(it.name(), it.configuredDatum()));
            held.values().removeIf(it -> plan.find(it.name()).isEmpty() || plan.isOutdated(it));
            holdings.all().stream().filter(Holding::isFinished).forEach(it -> finished.add(it.name()));
        }
    }

    /** A revision that this server has missed may have ended the pause, and a later one may have begun another. */
    private static boolean isNoRevisionMissed(Plan before, Plan plan) {
        return before.view().clusterId() == plan.view().clusterId()
                && plan.view().configVersion().version()
                        <= before.view().configVersion().version() + 1;
    }

    /** Leaves the group of a datum to the operator for the rest of the pause. */
    void giveUp(DatumName name) {
        desiredState
                .plan()
                .find(name)
                .ifPresent(placed -> placed.configuredData().forEach(it -> held.remove(it.name())));
    }

    /** Notes that a job has ended by itself, which may be long before a pause. */
    void finished(DatumName name) {
        holdings.findAlive(name, Step.JOB).ifPresent(Holding::markFinished);
        if (desiredState.isPaused()) {
            finished.add(name);
        }
    }

    /** Checks all data, and sends the probes that are due. */
    void update(Moment now, MembershipSnapshot snapshot) {
        update(now, snapshot, held.keySet());
    }

    /** Checks only these data. */
    void update(Moment now, MembershipSnapshot snapshot, Collection<DatumName> names) {
        if (!snapshot.isLeased(now) || !snapshot.isUp(desiredState.self())) {
            forgetProbes();
            return;
        }
        for (DatumName name : names) {
            ConfiguredDatum datum = held.get(name);
            if (datum == null || !desiredState.isAssignedHere(name) || isOnHost(name)) {
                probed.remove(name);
                free.remove(name);
            } else if (probed.add(name)) {
                actions.add(new Action.ProbeAddress(name, datum.datum().configJson()));
            }
        }
    }

    private void forgetProbes() {
        probed.clear();
        free.clear();
    }

    /** Takes the result of a probe. */
    void probed(DatumName name, Optional<String> answeredBy) {
        if (!probed.contains(name)) {
            return;
        }
        if (answeredBy.isEmpty()) {
            free.add(name);
            return;
        }
        giveUp(name);
        actions.add(new Action.Publish(new Notice.Generic(
                        Notice.Code.DATUM_CONTESTED,
                        name + " is not taken back during the pause, because another host has it: " + answeredBy.get())
                .with("system", name.system())
                .with("datum", name.datum())));
    }

    /**
     * Returns whether this server is to take the datum back if it loses it, so that its scripts may run in the pause.
     */
    boolean isKept(DatumName name) {
        return held.containsKey(name) && desiredState.isAssignedHere(name);
    }

    /** Returns whether the next step of a group may be acquired, as far as a pause is concerned. */
    boolean allows(PlacedGroup placed, Supplier<Optional<Step>> next) {
        if (!desiredState.isPaused()) {
            return true;
        }
        boolean isJobNext = next.get().equals(Optional.of(Step.JOB));
        return placed.configuredData().stream()
                .map(ConfiguredDatum::name)
                .allMatch(name -> held.containsKey(name)
                        && (isOnHost(name) || free.contains(name))
                        && !needsOwnAlive(placed, name)
                        && !(isJobNext && finished.contains(name)));
    }

    private boolean needsOwnAlive(PlacedGroup placed, DatumName name) {
        return placed.spec().hasOwnAlive()
                && holdings.findAlive(name, Step.SCRIPTS).isEmpty();
    }

    private boolean isOnHost(DatumName name) {
        return holdings.find(name, 0).filter(Holding::isHeld).isPresent();
    }
}
