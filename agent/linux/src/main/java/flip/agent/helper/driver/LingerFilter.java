package flip.agent.helper.driver;

import flip.agent.helper.io.Log;
import flip.agent.kernel.Nftables;
import flip.agent.kernel.Nftables.Change;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the {@link LingerTables} of one driver in the kernel, for as long as the agent wants them.
 *
 * <p>The tables must exist before a move, because their rules turn conntrack on, and a server can finish only the
 * connections that conntrack has seen. Making them runs {@code nft} and may load kernel modules. That happens on a
 * worker thread, so that it delays neither a takeover nor the end of a lease. Everything else is for the driver's own
 * thread.
 */
final class LingerFilter {
    /** Time limit of {@code nft}, which is also the pause after a failure. */
    private static final Duration BUILD_TIMEOUT = Duration.ofSeconds(10);

    /** In the kernel's ticks, a shorter timeout could become 0, which means without end. */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(20);

    private enum State {
        ABSENT,
        BUILDING,
        READY,
        /** Somebody else has changed the tables, or a change has failed, so their restrictions cannot be trusted. */
        DAMAGED
    }

    private record Pass(Optional<InetAddress> nextHop, Moment until) {}

    private final Nftables nftables;
    private final Nft nft;
    private final Executor worker;
    private final Supplier<Moment> clock;
    private final Log log;
    private final LingerTables tables;
    private final Set<InetAddress> restricted = new HashSet<>();
    private final Map<InetAddress, Pass> passes = new HashMap<>();

    private State state = State.ABSENT;
    private boolean wanted;
    private boolean hasUnwrittenPasses;
    private List<ByteBuffer> fingerprint = List.of();

    /** Completes with the reason why {@code nft} has failed, or with nothing. */
    private CompletableFuture<Optional<String>> build = new CompletableFuture<>();

    private Optional<String> failure = Optional.empty();
    private Moment retryAt = Moment.NEVER;

    LingerFilter(Nftables nftables, Nft nft, Executor worker, Supplier<Moment> clock, Log log, String tag) {
        this.nftables = nftables;
        this.nft = nft;
        this.worker = worker;
        this.clock = clock;
        this.log = log;
        tables = new LingerTables(tag);
    }

    void setWanted(boolean isWanted) {
        wanted = isWanted;
    }

    boolean isWanted() {
        return wanted;
    }

    /** Returns whether {@link #update} has nothing to watch. */
    boolean isOff() {
        return !wanted && state == State.ABSENT;
    }

    boolean isReady() {
        return wanted && state == State.READY;
    }

    boolean isBuilding() {
        return state == State.BUILDING;
    }

    /** Returns why the last attempt to make the tables has failed. */
    Optional<String> failure() {
        return failure.filter(it -> wanted);
    }

    /** Asks the kernel whether the tables are as this driver has left them, with all their restrictions. */
    boolean isIntact() {
        try {
            if (state == State.READY
                    && !(fingerprint.equals(tables.readFingerprint(nftables))
                            && tables.restricts(nftables, restricted))) {
                state = State.DAMAGED;
            }
        } catch (IOException e) {
            log.warn("cannot check the tables for linger: " + e.getMessage());
            state = State.DAMAGED;
        }
        return state == State.READY;
    }

    /** Makes, replaces or deletes the tables. They stay untouched for as long as they restrict an address. */
    void update() {
        try {
            if (state == State.BUILDING && build.isDone()) {
                finishBuild();
            }
            if (hasUnwrittenPasses) {
                writePasses();
            }
            if (restricted.isEmpty() && (state == State.DAMAGED || (state == State.READY && !wanted))) {
                nftables.commit(tables.delete());
                state = State.ABSENT;
            }
            if (state == State.ABSENT && wanted && !retryAt.isAfter(clock.get())) {
                build = CompletableFuture.supplyAsync(this::runNft, worker);
                state = State.BUILDING;
            }
        } catch (IOException | OutOfMemoryError e) { // The error means that the host has no thread left.
            log.warn("cannot make the tables for linger: " + e.getMessage());
        }
    }

    private Optional<String> runNft() {
        try {
            nft.run(tables.script(), BUILD_TIMEOUT);
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(Reply.reason(e));
        }
    }

    private void finishBuild() throws IOException {
        failure = build.join();
        if (failure.isPresent()) {
            state = State.ABSENT;
            retryAt = clock.get().plus(BUILD_TIMEOUT);
            return;
        }
        state = State.DAMAGED;
        fingerprint = tables.readFingerprint(nftables);
        // An empty fingerprint would also match tables that somebody has deleted again.
        if (fingerprint.stream().allMatch(ByteBuffer::hasRemaining)) {
            state = State.READY;
            writePasses();
        }
    }

    /** Lets only the known connections of these addresses through. {@link #lift} must follow, also after a failure. */
    void restrict(Collection<InetAddress> addresses) throws IOException {
        if (!wanted || !isIntact()) {
            throw new IOException(failure().orElse("the firewall rules for linger are not in place yet"));
        }
        restricted.addAll(addresses);
        state = State.DAMAGED;
        nftables.commit(tables.restrict(addresses));
        state = State.READY;
    }

    /** Ends the restriction of those addresses that have one. After a failure, {@link #update} replaces the tables. */
    void lift(Collection<InetAddress> addresses) {
        List<InetAddress> lifted = new ArrayList<>(addresses);
        lifted.removeIf(it -> !restricted.remove(it));
        commit(tables.lift(lifted), "cannot lift the restriction of an address");
    }

    /** Records what the ARP settings must be set back to if this driver is killed. */
    void recordArpSettings(Map<String, Integer> values) {
        commit(tables.recordArpSettings(values), "cannot record the ARP settings");
    }

    /** Returns the ARP settings that a former driver has recorded, and deletes that record. */
    Map<String, Integer> takeLeftoverArpSettings() throws IOException {
        Map<String, Integer> values = tables.readArpSettings(nftables);
        if (!values.isEmpty()) {
            nftables.commit(tables.recordArpSettings(Map.of()));
        }
        return values;
    }

    /** Returns the next hop to which the packets of an address are being passed. */
    Optional<InetAddress> nextHopOf(InetAddress address) {
        return Optional.ofNullable(passes.get(address))
                .filter(it -> it.until().isAfter(clock.get()))
                .flatMap(Pass::nextHop);
    }

    /** Notes what to do with the unknown packets of an address. {@link #writePasses} or {@link #update} must follow. */
    void setPass(PassOrder order) {
        passes.put(order.address(), new Pass(order.nextHop(), clock.get().plus(order.duration())));
        hasUnwrittenPasses = true;
    }

    /** Stops passing the packets of addresses that this server has given up. */
    void stopPassing(Collection<InetAddress> addresses) {
        if (!passes.isEmpty() && passes.keySet().removeAll(addresses)) {
            writePasses();
        }
    }

    /** Replaces all elements of the maps, because Linux 5.10 cannot extend the timeout of one. */
    void writePasses() {
        hasUnwrittenPasses = false;
        Moment now = clock.get();
        passes.values().removeIf(it -> it.until().isBefore(now.plus(MIN_TIMEOUT)));
        List<Change> changes = new ArrayList<>(tables.stopPassing());
        passes.forEach((address, it) -> {
            Duration left = it.until().since(now);
            changes.add(it.nextHop()
                    .map(hop -> tables.pass(address, hop, left))
                    .orElseGet(() -> tables.hold(address, left)));
        });
        commit(changes, "cannot pass packets to the former owner of an address");
    }

    private void commit(List<Change> changes, String consequence) {
        try {
            if (state == State.READY) {
                nftables.commit(changes);
            }
        } catch (IOException e) {
            log.warn(consequence + ", so the tables for linger are made anew: " + e.getMessage());
            state = State.DAMAGED;
        }
    }

    /** Deletes the tables, unless they still restrict an address. */
    void close() {
        wanted = false;
        if (state == State.BUILDING) {
            var _ = build.completeOnTimeout(Optional.empty(), Nft.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            state = State.DAMAGED;
        }
        update();
    }
}
