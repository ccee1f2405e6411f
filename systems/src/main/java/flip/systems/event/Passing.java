package flip.systems.event;

import flip.systems.catalog.DatumName;
import java.time.Duration;

/**
 * A request to a driver to pass the packets of old connections to the former owner of an address, which is still
 * finishing them. It replaces the previous request for that address.
 *
 * @param driver name of the driver that holds the address here, or is about to
 * @param nextHop the former owner's own IP on the link of the address; empty if the packets are only to be held
 * @param duration time after which the driver stops passing by itself; zero to stop at once
 */
public record Passing(String driver, DatumName name, String nextHop, Duration duration) {
    /**
     * Returns whether the packets are dropped without an answer, because the former owner may only have stalled. The
     * clients send them again, so they are as good as held.
     */
    public boolean isHold() {
        return nextHop.isEmpty();
    }
}
