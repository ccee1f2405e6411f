package flip.systems.reconciler;

import flip.membership.protocol.Moment;
import flip.systems.catalog.Backoff;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.event.RunOutcome;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * State of one step of a datum on this server. At most one run of it is active: {@code down} never starts while
 * {@code alive} runs, nor the reverse. Only {@link Holdings} changes a holding.
 */
public final class Holding {
    static final Comparator<Holding> ORDER = Comparator.comparing(Holding::name).thenComparingInt(Holding::position);

    /** Group of a datum that was only found on this host. No system has an empty name. */
    private static final DataGroupName NO_GROUP = new DataGroupName("", "");

    /** Meaning of the end of a run. */
    enum RunResult {
        /** The datum is held. */
        ACQUIRED,
        /** {@code alive} failed; the datum must be released. */
        NOT_ACQUIRED,
        /**
         * {@code alive} did not start because the lease had ended. The datum must be released, and waits for the next
         * lease.
         */
        UNLEASED,
        /**
         * {@code down} is due, because an {@code alive} that is no longer wanted has ended, or because the datum must
         * also be released with other settings.
         */
        DOWN_DUE,
        /** The next owner may take the address, while this server finishes its connections. */
        LINGERS,
        /** The driver cannot linger, so {@code down} is due at once. */
        CANNOT_LINGER,
        /** The datum is released. */
        RELEASED,
        /** {@code down} failed, and will be tried again. */
        NOT_RELEASED
    }

    /**
     * The settings with which the datum was acquired. After a restart, or with a unit that may have run before, there
     * are several possible ones, and {@code down} then runs once for each.
     */
    private final ArrayDeque<ConfiguredDatum> variants;

    /** Index in the steps of its system. */
    private final int position;

    /** Group for which the datum is held. */
    private DataGroupName group = NO_GROUP;

    private HoldingState state;
    private boolean running;
    private long run;

    /** End of the lease under which {@code alive} was started last. */
    private Moment leasedUntil = Moment.NEVER;

    /** Earliest moment for {@code down}, while the datum must be released. */
    private Moment dueAt = Moment.NEVER;

    /** Set if the release became urgent after its run had started. */
    private boolean urgentSinceStart;

    /**
     * Whether the datum was already held before the last {@code alive}. It must then be released even if that run never
     * started.
     */
    private boolean repairing;

    /** Whether a plan has given the datum to another server since its {@code alive}. */
    private boolean reassigned;

    /** Whether the datum was working when it had to go, and nothing has run or failed since. */
    private boolean intact;

    /** Whether the {@code alive} that began this holding has succeeded. */
    private boolean served;

    /** Whether the job has ended by itself since its {@code alive}, without counting as failed. */
    private boolean finished;

    private int aliveFailures;
    private int downFailures;
    private String lastFailure = "";

    private Holding(Collection<ConfiguredDatum> variants, int position, HoldingState state) {
        this.position = position;
        this.variants = new ArrayDeque<>(variants);
        this.state = state;
    }

    /** Makes a holding that an earlier incarnation may have left. */
    static Holding leftBehind(List<ConfiguredDatum> variants, int position) {
        return new Holding(variants, position, HoldingState.UNKNOWN);
    }

    /** Makes a holding that is not held. */
    static Holding down(ConfiguredDatum configuredDatum, int position) {
        return new Holding(List.of(configuredDatum), position, HoldingState.DOWN);
    }

    int position() {
        return position;
    }

    ResourceAgent resourceAgent() {
        return configuredDatum().spec().steps().get(position);
    }

    Step step() {
        return resourceAgent().step();
    }

    /** Returns whether this is a script or a unit, which may go on running when its release fails. */
    boolean canOutliveRelease() {
        return configuredDatum().spec().canOutliveRelease(step());
    }

    /** Returns whether this is the one job of its group. */
    boolean isGroupJob() {
        return configuredDatum().spec().isGroupJob(position);
    }

    DataGroupName group() {
        return group;
    }

    void setGroup(DataGroupName name) {
        group = name;
    }

    HoldingState state() {
        return state;
    }

    /** All settings with which the datum may have been acquired. */
    List<ConfiguredDatum> variants() {
        return List.copyOf(variants);
    }

    public ConfiguredDatum configuredDatum() {
        return variants.getFirst();
    }

    DatumName name() {
        return configuredDatum().name();
    }

    /**
     * Returns whether the datum counts as held: from the start of {@code alive} to the end of {@code down}, and while
     * that is unknown.
     */
    boolean isHeld() {
        return state != HoldingState.DOWN && state != HoldingState.FAILED;
    }

    /**
     * Returns whether the next owner has to wait for this holding. It need not wait for one that lingers, although that
     * still counts as held in every other respect.
     */
    boolean isOwned() {
        return isHeld() && state != HoldingState.LINGERING;
    }

    /**
     * Returns whether {@code alive} may start with these settings. An address that lingers comes back with its
     * connections, unless the new settings could not release what is on the host.
     */
    boolean canAcquire(ConfiguredDatum wanted) {
        return !running && (!isHeld() || (!isOwned() && configuredDatum().releasesLike(wanted)));
    }

    boolean isIntact() {
        return intact;
    }

    /** Notes that the datum may be gone from this host, so that there are no connections to finish. */
    void markDamaged() {
        intact = false;
    }

    /** Returns whether the datum is acquired, or being acquired. */
    boolean isAliveOrStarting() {
        return state == HoldingState.ACQUIRING || state == HoldingState.ALIVE;
    }

    boolean isRunning() {
        return running;
    }

    long run() {
        return run;
    }

    Moment leasedUntil() {
        return leasedUntil;
    }

    int downFailures() {
        return downFailures;
    }

    Moment dueAt() {
        return dueAt;
    }

    /**
     * Refers to the newest configuration wherever that releases the datum in the same way, so that the state file need
     * not keep the older text.
     */
    void configured(ConfiguredDatum newest) {
        List<ConfiguredDatum> known = List.copyOf(variants);
        variants.clear();
        known.forEach(variant -> variants.add(variant.releasesLike(newest) ? variant.rememberedBy(newest) : variant));
    }

    /** Returns whether all variants are from the configuration with this text. */
    boolean isConfiguredBy(String text) {
        for (ConfiguredDatum variant : variants) {
            if (!variant.configurationText().equals(text)) {
                return false;
            }
        }
        return true;
    }

    /** Notes the start of {@code alive}, under a lease until that moment. */
    void startAlive(ConfiguredDatum configuredDatum, long run, Moment leaseUntil) {
        if (!canAcquire(configuredDatum)) {
            throw new AssertionError("I3: alive of " + configuredDatum.name() + " while it is " + state);
        }
        variants.clear();
        variants.add(configuredDatum);
        repairing = isHeld();
        downFailures = 0;
        reassigned = false;
        served = false;
        finished = false;
        state = HoldingState.ACQUIRING;
        leasedUntil = leaseUntil;
        started(run);
    }

    void markReassigned() {
        reassigned = true;
    }

    void markFinished() {
        finished = true;
    }

    boolean isFinished() {
        return finished && state == HoldingState.ALIVE;
    }

    boolean wasServed() {
        return served;
    }

    boolean wasReassigned() {
        return reassigned;
    }

    /** Notes the start of another {@code alive} for a held datum. */
    void startRepair(long run, Moment leaseUntil) {
        if (state != HoldingState.ALIVE) {
            throw new AssertionError("repair of " + name() + " while it is " + state);
        }
        repairing = true;
        state = HoldingState.ACQUIRING;
        leasedUntil = leaseUntil;
        started(run);
    }

    /** Notes that somebody else may have put the datum on this host. Its earlier failures are kept. */
    void found(ConfiguredDatum configuredDatum) {
        if (isHeld()) {
            throw new AssertionError(configuredDatum.name() + " is found while it is " + state);
        }
        variants.clear();
        variants.add(configuredDatum);
        state = HoldingState.UNKNOWN;
        leasedUntil = Moment.NEVER;
    }

    /** Makes the release of a held datum run with these settings, too. */
    void alsoRelease(ConfiguredDatum configuredDatum) {
        if (variants.stream().noneMatch(variant -> variant.releasesLike(configuredDatum))) {
            variants.add(configuredDatum);
        }
    }

    /** Notes that a suspended address is about to linger. Another server owns it, and need not wait for this one. */
    void resume(ConfiguredDatum configuredDatum, Moment leaseUntil) {
        found(configuredDatum);
        state = HoldingState.LINGERING;
        leasedUntil = leaseUntil;
        reassigned = true;
    }

    /** Makes the release due, after a running {@code alive} has ended. */
    void release(Moment now) {
        if (!isAliveOrStarting()) {
            throw new AssertionError(configuredDatum().name() + " is released while it is " + state);
        }
        intact = state == HoldingState.ALIVE;
        state = HoldingState.RELEASING;
        dueAt = now;
    }

    /** Sets the moment at which the lingering ends with {@code down}. */
    void lingerUntil(Moment end) {
        if (state != HoldingState.LINGERING) {
            throw new AssertionError(name() + " lingers while it is " + state);
        }
        dueAt = end;
    }

    /** Notes, for the status, that the datum failed while it was held. */
    void failed(int count, String reason) {
        aliveFailures = count;
        lastFailure = reason;
    }

    /** Returns whether {@code down} must start now. */
    boolean isDownDue(Moment now) {
        return isHeld() && !isAliveOrStarting() && !running && !dueAt.isAfter(now);
    }

    /** Notes that the incarnation that acquired the datum is over, although it is still held. */
    void endIncarnation() {
        leasedUntil = Moment.NEVER;
    }

    /** Returns whether the present incarnation acquired the datum. */
    boolean isAcquiredHere() {
        return !leasedUntil.equals(Moment.NEVER);
    }

    /**
     * Returns whether the datum is left over from an earlier incarnation or from somebody else, and its {@code down}
     * has failed, as for an address on an interface that is gone. Nobody waits for such a release.
     */
    boolean isStuck() {
        return !isAcquiredHere() && downFailures > 0;
    }

    /** Notes that the release has become urgent, so that its next retry is due at once. */
    void hurry(Moment now) {
        urgentSinceStart = running;
        dueAt = Moment.earlier(dueAt, now);
    }

    /** Notes the start of {@code down} or {@code linger}. */
    void startDown(long run) {
        if (isAliveOrStarting() || running) {
            throw new AssertionError("down of " + configuredDatum().name() + " while it is " + state);
        }
        if (state != HoldingState.LINGERING) {
            state = HoldingState.RELEASING;
        }
        started(run);
    }

    private void started(long number) {
        running = true;
        intact = false;
        urgentSinceStart = false;
        run = number;
    }

    /** Takes the outcome of a run. */
    RunResult ended(Moment now, Verb verb, RunOutcome runOutcome) {
        running = false;
        return switch (verb) {
            case ALIVE -> aliveEnded(now, runOutcome);
            case LINGER -> lingerEnded(now, runOutcome);
            case DOWN -> downEnded(now, runOutcome);
        };
    }

    private RunResult lingerEnded(Moment now, RunOutcome runOutcome) {
        dueAt = now;
        if (!(runOutcome instanceof RunOutcome.Succeeded)) {
            return RunResult.CANNOT_LINGER;
        }
        state = HoldingState.LINGERING;
        return RunResult.LINGERS;
    }

    private RunResult aliveEnded(Moment now, RunOutcome runOutcome) {
        if (runOutcome instanceof RunOutcome.NotStarted && !repairing) {
            return nothingAcquired(runOutcome);
        }
        if (state != HoldingState.ACQUIRING) {
            dueAt = now;
            return RunResult.DOWN_DUE;
        }
        if (runOutcome instanceof RunOutcome.Succeeded) {
            state = HoldingState.ALIVE;
            served = true;
            aliveFailures = 0;
            lastFailure = "";
            return RunResult.ACQUIRED;
        }
        state = HoldingState.RELEASING;
        dueAt = now;
        if (runOutcome instanceof RunOutcome.Unleased) {
            return RunResult.UNLEASED;
        }
        aliveFailures++;
        lastFailure = runOutcome.reason();
        return RunResult.NOT_ACQUIRED;
    }

    private RunResult nothingAcquired(RunOutcome runOutcome) {
        if (state != HoldingState.ACQUIRING) {
            state = aliveFailures == 0 ? HoldingState.DOWN : HoldingState.FAILED;
            return RunResult.RELEASED;
        }
        aliveFailures++;
        lastFailure = runOutcome.reason();
        state = HoldingState.FAILED;
        return RunResult.NOT_ACQUIRED;
    }

    private RunResult downEnded(Moment now, RunOutcome runOutcome) {
        if (!(runOutcome instanceof RunOutcome.Succeeded)) {
            downFailures++;
            lastFailure = runOutcome.reason();
            dueAt = urgentSinceStart ? now : now.plus(Backoff.OF_DOWN.after(downFailures));
            return RunResult.NOT_RELEASED;
        }
        downFailures = 0;
        if (variants.size() > 1) {
            variants.removeFirst();
            dueAt = now;
            return RunResult.DOWN_DUE;
        }
        released();
        return RunResult.RELEASED;
    }

    private void released() {
        downFailures = 0;
        if (aliveFailures == 0) {
            lastFailure = "";
        }
        state = aliveFailures == 0 ? HoldingState.DOWN : HoldingState.FAILED;
    }

    /** Counts the datum as released although its {@code down} has not succeeded. */
    void abandon() {
        if (isAliveOrStarting() || running) {
            throw new AssertionError(name() + " is abandoned while it is " + state);
        }
        released();
    }

    /** Consequence for the log; empty when the outcome says enough. */
    String consequence(RunResult result) {
        return switch (result) {
            case NOT_RELEASED ->
                "flip tries again "
                        + (urgentSinceStart
                                ? "at once"
                                : "in " + Backoff.OF_DOWN.after(downFailures).toMillis() + " ms")
                        + "; until it succeeds, this counts as still held by this server";
            case UNLEASED -> "flip tries again with the next lease";
            case ACQUIRED, NOT_ACQUIRED, DOWN_DUE, LINGERS, CANNOT_LINGER, RELEASED -> "";
        };
    }

    int failures() {
        return aliveFailures + downFailures;
    }

    /** Empty after a success. */
    String lastFailure() {
        return lastFailure;
    }
}
