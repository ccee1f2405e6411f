package flip.membership.protocol;

import java.time.Duration;

/**
 * Permission of one voter to hold data for a limited time (Gray and Cheriton 1989, §2). The holder counts from the
 * moment when it sent its ping, so no clocks are compared.
 *
 * @param generation generation in which the voter grants
 * @param incarnation incarnation of the holder
 * @param length duration of the grant, the voter's L; zero when nothing is granted
 */
public record LeaseGrant(long generation, long incarnation, Duration length) {
    /** Refused grant. */
    public static final LeaseGrant NONE = new LeaseGrant(0, 0, Duration.ZERO);

    public boolean isGranted() {
        return !length.isZero();
    }
}
