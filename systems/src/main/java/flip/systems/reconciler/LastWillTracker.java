package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ResourceAgent;
import flip.systems.event.LastWillMessages;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Decides which driver has the last will of this server, and what is due next. A last will says that nothing is held.
 * So a driver has it only while that driver holds everything (R18). It is renewed periodically, and for each view.
 */
public final class LastWillTracker {
    /** Next step. */
    public enum NextAction {
        NOTHING,
        /** Hand over a new last will. */
        HAND_OVER,
        TAKE_BACK
    }

    /** Time between two renewals while nothing changes, in leases. */
    private static final int PERIOD_LEASES = 10;

    /** Drivers that are ready, and can keep a last will. */
    private final Set<String> ready = new TreeSet<>();

    /** Driver that may have the last will. */
    private Optional<String> holder = Optional.empty();

    private boolean takingBack;

    /** Set after a failed run of that driver, because its holdings are then uncertain. */
    private boolean uncertain;

    private Moment renewAt = Moment.NEVER;

    /** Epoch of the installed view at the last renewal. */
    private OptionalLong epoch = OptionalLong.empty();

    /** Lowest sequence number in the last will. The replay windows of the others must still accept it. */
    private long sequenceNumber = Long.MAX_VALUE;

    // Events.

    /** Notes that a process of the driver is ready, and can keep a last will. */
    public void ready(String driver) {
        ready.add(driver);
    }

    /**
     * Notes that the process of the driver has ended, or is about to.
     *
     * @return whether it may have sent the last will (R17)
     */
    boolean ended(String driver) {
        ready.remove(driver);
        boolean mayHaveSent = isWith(driver);
        if (mayHaveSent) {
            clear();
        }
        return mayHaveSent;
    }

    /** R19: notes that a run of this resource agent has failed. */
    void failed(ResourceAgent resourceAgent) {
        if (resourceAgent instanceof ResourceAgent.Driver driver && isWith(driver.named())) {
            uncertain = true;
        }
    }

    /** Notes that the driver returned the last will, and never sent it. Returns whether that was expected. */
    boolean takenBack(String driver) {
        boolean news = takingBack && isWith(driver);
        if (news) {
            clear();
        }
        return news;
    }

    private void clear() {
        holder = Optional.empty();
        takingBack = false;
        uncertain = false;
        renewAt = Moment.NEVER;
    }

    private boolean isWith(String driver) {
        return holder.filter(driver::equals).isPresent();
    }

    // Decisions.

    /**
     * R18: returns whether this resource agent may acquire data now. While a driver has the last will, only that driver
     * may. A driver that was asked to give it back must answer first: it may be exiting.
     */
    boolean allows(ResourceAgent resourceAgent) {
        return holder.isEmpty()
                || (!takingBack && resourceAgent instanceof ResourceAgent.Driver driver && isWith(driver.named()));
    }

    /**
     * Next step at this moment.
     *
     * @param held resource agents of everything that is held, or planned for this server
     * @param isStable whether data are held, and none of them is being released. The next process of a driver does not
     *     know what an earlier one left.
     * @param present epoch of the installed view
     * @param isOld whether a message with that number would soon be refused as a replay
     */
    NextAction due(Moment now, Set<ResourceAgent> held, boolean isStable, long present, LongPredicate isOld) {
        Optional<String> one = commonDriver(held);
        if (holder.isPresent()) {
            if (takingBack) {
                return NextAction.NOTHING;
            }
            if (uncertain || !one.equals(holder)) {
                return NextAction.TAKE_BACK;
            }
            return renewAt.isAfter(now) && epoch.equals(OptionalLong.of(present)) && !isOld.test(sequenceNumber)
                    ? NextAction.NOTHING
                    : NextAction.HAND_OVER;
        }
        return isStable && one.isPresent() ? NextAction.HAND_OVER : NextAction.NOTHING;
    }

    /** Driver that holds everything, if there is one. */
    private Optional<String> commonDriver(Set<ResourceAgent> held) {
        return held.size() == 1
                        && held.iterator().next() instanceof ResourceAgent.Driver driver
                        && ready.contains(driver.named())
                ? Optional.of(driver.named())
                : Optional.empty();
    }

    /** Returns whether no driver has the last will, and none could have it. */
    boolean isIdle() {
        return holder.isEmpty() && ready.isEmpty();
    }

    /**
     * Takes the messages of a new last will, and returns it for the driver that holds everything. There are no messages
     * if this incarnation cannot make one now. Then the present one stays.
     */
    public Optional<LastWillMessages> made(
            Moment now,
            Set<ResourceAgent> held,
            long present,
            Duration lease,
            ImmutableSortedMap<ServerId, Message> messages) {
        if (!messages.isEmpty()) {
            holder = commonDriver(held);
        }
        if (holder.isPresent()) {
            // A will must echo a message of each receiver. A restarted server may not have sent one yet, so the will is
            // renewed soon after a new view.
            boolean isUnchanged = epoch.equals(OptionalLong.of(present)) && !messages.isEmpty();
            renewAt = now.plus(lease.multipliedBy(isUnchanged ? PERIOD_LEASES : 1));
            epoch = OptionalLong.of(present);
        }
        sequenceNumber = messages.values().stream()
                .mapToLong(message -> message.header().sequenceNumber())
                .min()
                .orElse(Long.MAX_VALUE);
        return holder.filter(driver -> !messages.isEmpty()).map(driver -> new LastWillMessages(driver, messages));
    }

    /** Notes that the last will is asked back, and returns the driver that has it. */
    public String takeBack() {
        takingBack = true;
        renewAt = Moment.NEVER;
        return holder.orElseThrow();
    }

    /** Moment of the next renewal. */
    Moment wakeAt() {
        return renewAt.equals(Moment.NEVER) ? Moment.FOREVER : renewAt;
    }
}
