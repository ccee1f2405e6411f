package flip.systems.reconciler;

import com.google.common.collect.Comparators;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.Notice;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Takes the end of a run, or the loss of a datum, and notes what that means for its group. */
final class RunResults {
    /** Least time between two tries of an added datum, because {@code failure_timeout} may be zero. */
    private static final Duration MIN_SKIP = Duration.ofSeconds(1);

    /** Time without a failure after which a datum has all its retries again. */
    private static final Duration RESET_AFTER = Duration.ofSeconds(90);

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final PendingGroups pendingGroups;
    private final Acquirer acquirer;
    private final Releaser releaser;
    private final LingeringAddresses lingering;
    private final PausedHoldings pausedHoldings;
    private final ShrunkenGroups shrunkenGroups;
    private final RemovedAddresses removedAddresses;
    private final ReconcileTrigger trigger;
    private final List<Action> actions;
    private final Table<DatumName, Integer, Failures> failures = TreeBasedTable.create();

    /** Counts how often a step has failed after a successful {@code alive}, under one version of the configuration. */
    private record Failures(int count, long version, Moment resetAt) {}

    RunResults(
            DesiredState desiredState,
            Holdings holdings,
            Rollbacks rollbacks,
            PendingGroups pendingGroups,
            Acquirer acquirer,
            Releaser releaser,
            LingeringAddresses lingering,
            PausedHoldings pausedHoldings,
            ShrunkenGroups shrunkenGroups,
            ReconcileTrigger trigger,
            List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.rollbacks = rollbacks;
        this.pendingGroups = pendingGroups;
        this.acquirer = acquirer;
        this.releaser = releaser;
        this.lingering = lingering;
        this.pausedHoldings = pausedHoldings;
        this.shrunkenGroups = shrunkenGroups;
        this.trigger = trigger;
        this.actions = actions;
        removedAddresses = new RemovedAddresses(desiredState, actions);
    }

    /** Takes the plan from before the one that has just come into force. */
    void planned(Plan before) {
        boolean isRevised =
                !before.view().configVersion().equals(desiredState.plan().view().configVersion());
        removedAddresses.planned(isRevised);
        if (isRevised) {
            shrunkenGroups.revised(before);
        }
    }

    /** Takes the outcome of a run. */
    void runEnded(Moment now, Run run, int position, RunOutcome runOutcome) {
        DatumName name = new DatumName(run.system(), run.datum());
        Holding holding =
                holdings.find(name, position).orElseThrow(() -> new AssertionError("a run without a holding: " + run));
        Holding.RunResult result = holdings.ended(now, holding, run.verb(), runOutcome);
        if (run.verb() == Verb.LINGER) {
            lingering.runEnded(now, holding, runOutcome);
            trigger.ended(name);
            return;
        }

        // A run that was ended because nobody needed it any more did not fail.
        boolean failed = result == Holding.RunResult.NOT_ACQUIRED || result == Holding.RunResult.NOT_RELEASED;
        publish(new Notice.ScriptRan(
                run.system(),
                run.datum(),
                word(run, holding.configuredDatum().spec()),
                runOutcome.took(),
                failed,
                runOutcome.reason(),
                holding.consequence(result)));
        desiredState.plan().find(name).ifPresent(placed -> runEnded(now, placed, holding, result, runOutcome.reason()));
        trigger.ended(name);
        if (holding.isGroupJob() && desiredState.isRegrouped(holding)) {
            trigger.change(); // The job's former group waits for this run.
        }
    }

    /**
     * Applies the result of a run to its group. If a step fails for one datum, it is released for all data of the
     * group, while their earlier steps stay.
     */
    private void runEnded(Moment now, PlacedGroup placed, Holding holding, Holding.RunResult result, String reason) {
        switch (result) {
            case ACQUIRED -> {
                removedAddresses.acquired(holding);
                if (acquirer.isAlive(placed)) {
                    pendingGroups.succeeded(placed);
                    rollbacks.acquired(placed);
                }
            }
            case NOT_ACQUIRED -> {
                if (!holding.isGroupJob() && rollbacks.isAdded(holding.name())) {
                    skip(now, placed, holding.name());
                    return;
                }
                if (rollbacks.failed(placed, holding.configuredDatum(), reason)) {
                    publish(new Notice.Generic(
                                    Notice.Code.SETTINGS_ROLLED_BACK,
                                    placed + " goes back to its former settings, because the new ones fail")
                            .with("system", placed.spec().name())
                            .with("group", placed.group().name()));
                    releaser.release(now, placed);
                } else {
                    pendingGroups.failed(now, placed, desiredState.history().previousOwners(holding.name()));
                    releaser.release(now, placed, holding.position());
                }
            }
            case UNLEASED -> {
                pendingGroups.of(placed).unleased(holding.leasedUntil());
                releaser.release(now, placed);
            }
            case DOWN_DUE, LINGERS, CANNOT_LINGER, RELEASED, NOT_RELEASED -> {}
        }
    }

    /** Lets a group go on without a datum that was added to it, and has failed. */
    private void skip(Moment now, PlacedGroup placed, DatumName name) {
        Duration pause = Comparators.max(placed.spec().failureTimeout(), MIN_SKIP);
        releaser.release(now, name, 0);
        shrunkenGroups.skipped(placed, name);
        if (rollbacks.skip(name, now.plus(pause))) {
            publish(new Notice.Generic(
                            Notice.Code.DATUM_FAILED,
                            "%s continues without the new %s, which has failed and is tried again every %d s; `flip failback` tries it now"
                                    .formatted(placed, name.datum(), pause.toSeconds()))
                    .with("system", placed.spec().name())
                    .with("datum", name.datum()));
        }
    }

    /** Requests the repair of a datum that somebody removed. */
    void removed(Moment now, DatumName name) {
        endLingering(now, name, "something other than flip has removed the address or its firewall rules");
        Optional<Holding> first = holdings.findAlive(name, 0);
        if (first.isPresent()) {
            publish(new Notice.Generic(Notice.Code.DATUM_LOST, name + " is lost: something other than flip removed it")
                    .with("system", name.system())
                    .with("datum", name.datum()));
            acquirer.requestRepair(first.get());
            removedAddresses.removed(first.get());
            pausedHoldings.giveUp(name);
            trigger.ended(name);
        }
    }

    /** Takes the result of the search for an address that {@code alive} should have brought back. */
    void sought(Moment now, DatumName name, boolean isHere) {
        if (removedAddresses.sought(name, isHere)) {
            failed(now, name, Step.SCRIPTS, "`alive` has exited with 0, but the address is still missing");
        }
    }

    /** Releases a step that may be gone, and no other. The plan decides whether it is acquired again. */
    void lost(Moment now, DatumName name, Step step, String reason) {
        endLingering(now, name, reason);
        if (step == Step.SCRIPTS) {
            joinRetryOfHelper(now, name);
        }
        holdings.findAlive(name, step).ifPresent(holding -> {
            publish(new Notice.Generic(Notice.Code.DATUM_LOST, name + " is lost: " + reason)
                    .with("system", name.system())
                    .with("datum", name.datum()));
            holdings.release(now, holding);
            holding.markDamaged();
            trigger.ended(name);
        });
    }

    /**
     * The script helper has begun to repeat a {@code down} that has failed. Our own retry joins that run, or this
     * server would go on blocking the takeover for the rest of its delay, although the datum has stopped.
     */
    private void joinRetryOfHelper(Moment now, DatumName name) {
        for (Holding holding : holdings.steps(name)) {
            if (holding.step() == Step.SCRIPTS && holding.downFailures() > 0 && !holding.isRunning()) {
                holding.hurry(now);
                trigger.change();
            }
        }
    }

    private void endLingering(Moment now, DatumName name, String reason) {
        if (lingering.lost(now, name, reason)) {
            trigger.ended(name);
        }
    }

    /**
     * Handles a held step that has stopped working. It is acquired again here, and after too many failures another
     * server is asked to take the group.
     */
    void failed(Moment now, DatumName name, Step step, String reason) {
        // After a stall, the end of the lease may have begun the release before this report is read.
        pausedHoldings.giveUp(name);
        Holding holding = holdings.findAlive(name, step).orElse(null);
        Optional<PlacedGroup> placed = desiredState.plan().find(name);
        if (holding == null || placed.isEmpty()) {
            return;
        }
        SystemSpec spec = placed.get().spec();
        long version = desiredState.view().configVersion().version();
        failures.values().removeIf(it -> it.resetAt().isBefore(now) || it.version() != version);
        int count = failures.row(name)
                        .getOrDefault(holding.position(), new Failures(0, version, now))
                        .count()
                + 1;
        failures.put(
                name,
                holding.position(),
                new Failures(
                        count,
                        version,
                        now.plus(RESET_AFTER)
                                .plus(spec.supervision().verification().interval())
                                .plus(spec.totalTimeout())
                                .plus(spec.retryDelay())));
        boolean last = count > (holding.resourceAgent().step() == Step.JOB ? spec.retries() : 1);
        pendingGroups.of(placed.get()).failedWhileHeld(now, count, last);
        publish(new Notice.Generic(
                        Notice.Code.DATUM_FAILED,
                        name
                                + " has failed: "
                                + reason
                                + (last ? "; another server is asked to take it" : "; it is started again"))
                .with("system", name.system())
                .with("datum", name.datum()));
        holding.failed(count, reason);
        if (last) {
            releaser.release(now, name, holding.position());
            releaser.release(now, placed.get(), holding.position() + 1);
        } else if (holding.resourceAgent().step() == Step.SCRIPTS
                && spec.steps().size() > 1) {
            acquirer.requestRepair(holding); // Only alive runs again, because a down would disturb the other steps.
        } else {
            holdings.release(now, holding);
        }
        holding.markDamaged();
        trigger.ended(name);
    }

    private void publish(Notice notice) {
        actions.add(new Action.Publish(notice));
    }

    /**
     * Returns the word for a run in the log. The steps of a system use different words, so that their lines can be told
     * apart.
     */
    private static String word(Run run, SystemSpec spec) {
        if (run.script().equals(ResourceAgent.JOBS)) {
            return run.verb() == Verb.ALIVE ? "start" : "stop";
        }
        if (run.step() == Step.DRIVER && spec.has(Step.SCRIPTS)) {
            return run.verb() == Verb.ALIVE ? "acquisition" : "release";
        }
        return run.verb().word();
    }
}
