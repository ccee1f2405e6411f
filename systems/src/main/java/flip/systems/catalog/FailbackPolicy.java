package flip.systems.catalog;

import java.time.Duration;

/** Value of the key {@code failback}: when data return to a preferred server that is back. */
public sealed interface FailbackPolicy {
    /** The default: data return as soon as the server is ready. */
    FailbackPolicy IMMEDIATE = new Automatic(Duration.ZERO);

    FailbackPolicy MANUAL = new Manual();

    /** Data return after the server has been up and fit for the delay. */
    record Automatic(Duration delay) implements FailbackPolicy {
        @Override
        public boolean isManual() {
            return false;
        }
    }

    /** Data return only on an operator's order. */
    record Manual() implements FailbackPolicy {
        @Override
        public boolean isManual() {
            return true;
        }
    }

    boolean isManual();
}
