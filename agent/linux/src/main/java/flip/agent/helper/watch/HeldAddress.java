package flip.agent.helper.watch;

import flip.agent.helper.net.VirtualAddress;
import flip.membership.protocol.Moment;
import java.time.Duration;

/** An address that the agent holds, and what the watch has seen of it. */
final class HeldAddress {
    private static final Duration GONE_AFTER = Duration.ofSeconds(2);

    private VirtualAddress address;

    /** An address that was never there is held in another way, by a script of the user's own. */
    private boolean wasPresent;

    private Moment goneAt = Moment.FOREVER;

    HeldAddress(VirtualAddress address, boolean wasPresent) {
        this.address = address;
        this.wasPresent = wasPresent;
    }

    VirtualAddress address() {
        return address;
    }

    /** Follows an interface that was made anew. */
    void moveTo(int index) {
        address = new VirtualAddress(address.spec(), index);
    }

    /** Returns when a missing address counts as gone, otherwise FOREVER. */
    Moment goneAt() {
        return goneAt;
    }

    /** Notes whether the address is on its interface. Returns true once for each loss. */
    boolean detectLoss(Moment now, boolean present) {
        if (wasPresent && !present) {
            goneAt = now.plus(GONE_AFTER);
        }
        wasPresent = present;
        boolean lost = !present && !goneAt.isAfter(now);
        if (present || lost) {
            goneAt = Moment.FOREVER;
        }
        return lost;
    }
}
