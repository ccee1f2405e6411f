package flip.systems.catalog;

/** A part of holding a datum. The steps of a system are acquired in this order, and released in reverse. */
public enum Step {
    /** The key {@code driver}. */
    DRIVER,
    /** The keys {@code alive} and {@code down}. */
    SCRIPTS,
    /** The key {@code run}. */
    JOB;

    /** Returns whether this step is acquired before the other. */
    public boolean isBefore(Step other) {
        return compareTo(other) < 0;
    }

    /** Returns the step of the driver with this name. */
    public static Step ofDriver(String name) {
        return name.equals(ResourceAgent.JOBS) ? JOB : DRIVER;
    }
}
