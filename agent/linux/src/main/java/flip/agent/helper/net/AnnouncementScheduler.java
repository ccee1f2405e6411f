package flip.agent.helper.net;

import com.google.common.net.InetAddresses;
import flip.agent.helper.io.Log;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Kernel;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Announces addresses in rounds, with a pause before each.
 *
 * <p>Except for those of {@link #start}, the announcements on an interface keep a distance, so that many addresses do
 * not flood a network. Each round has another order: a network may let only some ARP packets a second through, and must
 * not drop the same ones again. Not thread-safe.
 */
public final class AnnouncementScheduler implements AutoCloseable {
    private static final List<Duration> TAKEOVER_PAUSES = List.of(
            Duration.ZERO,
            Duration.ofMillis(300),
            Duration.ofMillis(600),
            Duration.ofMillis(1000),
            Duration.ofMillis(1100));

    /** Each later round comes after the {@code refresh} of its address. */
    private static final List<Duration> REFRESH_PAUSES = List.of(Duration.ZERO, Duration.ofSeconds(1));

    private static final Duration DEFAULT_REFRESH = Duration.ofSeconds(10);

    /** After so many rounds of a takeover, the distance grows by the factor below. */
    private static final int FAST_ROUNDS = 2;

    private static final int SLOWDOWN_FACTOR = 5;

    /** The next announcement is drawn from so many of those that are due. */
    private static final int SHUFFLE_WINDOW = 64;

    private final Announcer announcer;
    private final Log log;
    private final Predicate<VirtualAddress> allowed;
    private final boolean refreshing;
    private final List<Duration> pauses;
    private final Random random = new Random();
    private final Map<AddressKey, Task> tasks = new HashMap<>();

    /** By the index of the interface. None is empty. */
    private final Map<Integer, InterfaceQueue> queues = new HashMap<>();

    /** Interfaces whose failure has been logged. */
    private final Set<String> failing = new HashSet<>();

    private long sequence;

    /** The next announcement of an address. */
    private record Task(VirtualAddress address, int round, Moment due, long sequence) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            int byTime = due.compareTo(other.due);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private AnnouncementScheduler(Kernel kernel, Log log, Predicate<VirtualAddress> allowed, boolean refreshing) {
        this.announcer = new Announcer(kernel);
        this.log = log;
        this.allowed = allowed;
        this.refreshing = refreshing;
        this.pauses = refreshing ? REFRESH_PAUSES : TAKEOVER_PAUSES;
        announcer.prepare();
    }

    /**
     * Makes a scheduler that announces each address five times in three seconds.
     *
     * @param allowed is asked right before each announcement
     */
    public static AnnouncementScheduler forTakeover(Kernel kernel, Log log, Predicate<VirtualAddress> allowed) {
        return new AnnouncementScheduler(kernel, log, allowed, false);
    }

    /** Makes a scheduler that announces until {@link #stop}, and asks each time who else has the address. */
    public static AnnouncementScheduler forRefresh(Kernel kernel, Log log, Predicate<VirtualAddress> allowed) {
        return new AnnouncementScheduler(kernel, log, allowed, true);
    }

    /** Announces these at once, and schedules the other rounds. */
    public void start(Moment now, Collection<VirtualAddress> addresses) {
        for (VirtualAddress address : addresses) {
            if (allowed.test(address)) {
                announceOnce(address);
            }
            startAfterPause(now, address);
        }
    }

    /** Schedules all rounds. The first comes as soon as the pace allows. */
    public void startPaced(Moment now, VirtualAddress address) {
        schedule(now, address, 0);
    }

    /** Schedules all rounds but the first. */
    public void startAfterPause(Moment now, VirtualAddress address) {
        schedule(now, address, 1);
    }

    /** Announces these no more. */
    public void stop(Collection<VirtualAddress> addresses) {
        for (VirtualAddress address : addresses) {
            dequeue(tasks.remove(address.key()));
        }
    }

    /** Returns the time of the next announcement, or {@link Moment#FOREVER}. */
    public Moment nextDue() {
        Moment next = Moment.FOREVER;
        for (InterfaceQueue queue : queues.values()) {
            next = Moment.earlier(next, queue.nextDue());
        }
        return next;
    }

    /** Announces what is due, at most one address on each interface. */
    public void runDue(Moment now) {
        for (InterfaceQueue queue : List.copyOf(queues.values())) {
            if (queue.nextDue().isAfter(now)) {
                continue;
            }
            Task task = queue.drawDue(now);
            VirtualAddress address = task.address();
            if (allowed.test(address)) {
                announceOnce(address);
            }
            int factor = refreshing || task.round() < FAST_ROUNDS ? 1 : SLOWDOWN_FACTOR;
            queue.freeAt = new Moment(now.nanos()
                    + factor * address.spec().options().announce().pace().toNanos());
            int next = Math.min(task.round() + 1, pauses.size());
            if (refreshing || next < pauses.size()) {
                schedule(now, address, next);
            } else {
                stop(List.of(address));
            }
        }
    }

    /** Announces an address now, allowed or not. A failure is logged once for each interface, until it is over. */
    public void announceOnce(VirtualAddress address) {
        String name = address.spec().options().interfaceName();
        try {
            announcer.announce(address.key());
            if (refreshing) {
                announcer.probe(address.configuredKey());
            }
            failing.remove(name);
        } catch (IOException e) {
            if (failing.add(name)) {
                log.warn("cannot announce "
                        + InetAddresses.toAddrString(address.address())
                        + " on "
                        + name
                        + ": "
                        + e.getMessage());
            }
        }
    }

    private void schedule(Moment now, VirtualAddress address, int round) {
        Duration pause = round < pauses.size()
                ? pauses.get(round)
                : address.spec().options().announce().refresh().orElse(DEFAULT_REFRESH);
        Task task = new Task(address, round, now.plus(pause), sequence++);
        InterfaceQueue queue = queues.get(address.index());
        if (queue == null) {
            queue = new InterfaceQueue();
            queues.put(address.index(), queue);
        }
        queue.rounds.get(round).add(task);
        dequeue(tasks.put(address.key(), task));
    }

    private void dequeue(@Nullable Task task) {
        if (task == null) {
            return;
        }
        InterfaceQueue queue = Objects.requireNonNull(queues.get(task.address().index()));
        queue.rounds.get(task.round()).remove(task);
        if (queue.nextDue().equals(Moment.FOREVER)) {
            queues.remove(task.address().index());
        }
    }

    @Override
    public void close() {
        announcer.close();
    }

    /** The tasks on one interface. Earlier rounds go first. */
    private final class InterfaceQueue {
        final List<NavigableSet<Task>> rounds = new ArrayList<>();
        Moment freeAt = Moment.NEVER;

        InterfaceQueue() {
            for (int round = 0; round <= pauses.size(); round++) {
                rounds.add(new TreeSet<>());
            }
        }

        Moment nextDue() {
            Moment first = Moment.FOREVER;
            for (NavigableSet<Task> round : rounds) {
                if (!round.isEmpty()) {
                    first = Moment.earlier(first, round.first().due());
                }
            }
            return Moment.later(first, freeAt);
        }

        /** Chooses one of the tasks that are due. There must be one. */
        Task drawDue(Moment now) {
            List<Task> due = new ArrayList<>();
            for (int round = 0; due.isEmpty(); round++) {
                for (Task task : rounds.get(round)) {
                    if (task.due().isAfter(now) || due.size() == SHUFFLE_WINDOW) {
                        break;
                    }
                    due.add(task);
                }
            }
            return due.get(random.nextInt(due.size()));
        }
    }
}
