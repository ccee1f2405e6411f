package flip.agent.helper.driver;

import java.io.IOException;

/** The way to set a timer in a pair of {@link LeaseTables} without a transaction. */
interface Renewals {
    /**
     * One setting of a timer.
     *
     * @param timer a {@link LeaseRules#timer}
     * @param isReplacing whether the element is deleted first, instead of being changed in place
     * @param millis one of {@link LeaseRules#TIMEOUTS}, which runs from the order's arrival, or 0 to leave it deleted
     */
    record Order(int timer, boolean isReplacing, long millis) {
        /** Changes no timer, and is only counted. */
        static final Order NOTHING = new Order(LeaseRules.timer(0, 0), false, 0);
    }

    /**
     * Returns once both tables have carried out the order.
     *
     * @throws IOException if that is not certain. Either table may then still carry it out, at any later time
     */
    void send(LeaseTables tables, Order order) throws IOException;
}
