package flip.systems.catalog;

import java.time.Duration;

/**
 * A system's own guard time: how long a server that has lost its lease has to release the data of that system.
 *
 * @param time counted from the end of the lease. The cluster's guard applies instead if it is longer
 * @param isDefault whether flip has chosen the time, because the configuration does not say how long {@code down} takes
 */
public record Guard(Duration time, boolean isDefault) {
    /** The guard of a system that needs no more than the cluster's. */
    public static final Guard NONE = new Guard(Duration.ZERO, true);
}
