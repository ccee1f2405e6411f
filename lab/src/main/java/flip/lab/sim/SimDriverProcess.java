package flip.lab.sim;

/** Present phase of a driver's process. Actions that were planned in a phase are dropped when that ends. */
final class SimDriverProcess {
    private final Simulation simulation;
    private final Clock clock;
    private SimDriverPhase phase = SimDriverPhase.GONE;
    private int phases;

    SimDriverProcess(Simulation simulation, Clock clock) {
        this.simulation = simulation;
        this.clock = clock;
    }

    boolean is(SimDriverPhase which) {
        return phase == which;
    }

    /** Begins another phase. It may have the same name, and belong to another process. */
    void enters(SimDriverPhase next) {
        phase = next;
        phases++;
    }

    /** Does that after a while, if this phase still lasts then. */
    void later(long nanos, Runnable act) {
        Runnable whenDue = inThisPhase(act);
        simulation.after(nanos, () -> clock.whenAwake(whenDue));
    }

    /** Action that works only as long as this phase lasts. */
    Runnable inThisPhase(Runnable act) {
        int mine = phases;
        return () -> {
            if (mine == phases) {
                act.run();
            }
        };
    }
}
