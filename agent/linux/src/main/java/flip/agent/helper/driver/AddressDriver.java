package flip.agent.helper.driver;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NetlinkSocket;
import flip.agent.kernel.Rtnetlink;
import flip.agent.os.PercentEncoding;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The main loop of {@code ip_driver}, the process that adds and removes floating IPs on behalf of the agent. It speaks
 * the line protocol of docs/reference/driver.md.
 *
 * <p>The driver is a separate process because an agent that is killed or hangs cannot release anything, while the other
 * servers will still take over its addresses. The agent therefore has to keep renewing a lease for each system with the
 * driver. When one expires, the driver removes that system's addresses by itself. It also releases everything whenever
 * the loop ends, whether because the agent has gone or because of an error. A single thread both carries out requests
 * and ends leases, so a release can never race with an {@code alive}. {@link KernelLease} covers the case in which the
 * driver fails as well.
 *
 * <p>The agent may also leave its <em>last will</em> here: prepared messages which tell the other servers that this one
 * holds nothing, so that they can take over without waiting for its lease to expire. They believe it at once, so the
 * driver sends it only after everything has been released, and never acquires anything afterwards (R17).
 */
public final class AddressDriver {
    /** A longer lease must be a mistake. */
    static final Duration MAX_LEASE = Duration.ofDays(1);

    /** A living agent answers {@code released} within this time. Otherwise its last will is sent. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofMillis(40);

    /** Time between two looks at a silent agent, to see whether it is only busy. */
    private static final Duration LOOK_PERIOD = Duration.ofMillis(10);

    /**
     * Wait for a busy agent, for each address that it has lost. An agent in an endless loop looks the same, and a pair
     * without a tiebreaker serves nothing until the will is sent. So only much work excuses a long silence.
     */
    private static final Duration BUSY_TIMEOUT_PER_ADDRESS = Duration.ofMillis(20);

    /** Longest wait for a busy agent. */
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration AUDIT_PERIOD = Duration.ofMinutes(1);

    /** From a notification to the audit. More notifications may follow. */
    private static final Duration AUDIT_DELAY = Duration.ofMillis(50);

    /** How long a check of the kernel leases may wait for {@code nft} and for a frame. */
    private static final Duration MAX_CHECK_TIME = Duration.ofMillis(200);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final int MAX_FINAL_ATTEMPTS = 3;
    private static final Duration FINAL_RETRY_DELAY = Duration.ofMillis(100);
    private static final int MAX_QUOTE_LENGTH = 80;

    private final Kernel kernel;
    private final Log log;
    private final LineChannel agent;
    private final Holdings holdings;
    private final LastWill will;
    private final BooleanSupplier isAgentBusy;

    /** Systems whose lease has ended and whose release has failed, with the time of the next try. */
    private final Map<String, Moment> unreleased = new HashMap<>();

    /** Whether this host can linger, as the agent was told last; empty if it has not been told since it asked. */
    private Optional<Reply> reportedTracking = Optional.empty();

    /** Whether this host has kernel leases, as the agent was told last. */
    private boolean hasKernelLeases;

    private Moment willDue = Moment.FOREVER;
    private Moment busyUntil = Moment.NEVER;
    private Moment auditDue;

    /**
     * Makes a driver for a caller that has acquired the lock.
     *
     * @param isAgentBusy tells whether the agent's core is computing, or waiting for a processor
     */
    public AddressDriver(Kernel kernel, Log log, LineChannel agent, DriverLock lock, BooleanSupplier isAgentBusy)
            throws IOException {
        this.isAgentBusy = isAgentBusy;
        this.kernel = kernel;
        this.log = log;
        this.agent = agent;
        holdings = new Holdings(kernel, log, lock);
        will = new LastWill(kernel, log);
        auditDue = kernel.now().plus(AUDIT_PERIOD);
    }

    /**
     * Runs until the agent is gone or silent. Returns the exit code: 0 if everything is released.
     *
     * @throws IOException if the driver cannot start
     */
    public int run() throws IOException {
        try (holdings;
                NetlinkSocket changes = Rtnetlink.subscribe(kernel)) {
            String kernelLease = noteKernelLeases(holdings.prepare());
            warmUp();
            agent.send("hello 1 will suspend linger", kernelLease);
            try {
                serve(changes);
            } catch (IOException | RuntimeException | Error e) {
                log.warn("the driver has failed, and releases everything: " + Throwables.getStackTraceAsString(e));
            }
            if (!releaseAll()) {
                return 1;
            }
            will.send();
            return 0;
        }
    }

    /** Logs why this host has no kernel leases, if so, and returns the word that tells the agent. */
    private String noteKernelLeases(Optional<String> whyNone) {
        whyNone.ifPresent(why -> log.warn("no kernel leases on this host: " + why));
        hasKernelLeases = whyNone.isEmpty();
        return hasKernelLeases ? "kernel_lease=nftables" : "kernel_lease=none";
    }

    /** Loads the code that reads a takeover. */
    private static void warmUp() {
        Command.batches(List.of("renew s 1.5", "1 alive s d {}")).get(0).get(0).until();
    }

    private void serve(NetlinkSocket changes) throws IOException {
        while (true) {
            boolean notified = !agent.await(nextDue(), List.of(changes.fd())).isEmpty();
            // The clock is read before the lines, so that a pause of this process is not taken for a silent agent.
            Moment polledAt = kernel.now();
            List<String> lines = agent.receive();
            // Suspensions end before the commands run, so that no alive resumes an expired one.
            holdings.endSuspensions(kernel.now());
            for (List<Command> batch : Command.batches(lines)) {
                execute(batch);
            }
            if (agent.isClosed()) {
                return;
            }
            endLeases();
            holdings.regroupIfDue();
            if (!will.isPresent() || !holdings.held().isEmpty()) {
                willDue = Moment.FOREVER;
            } else if (willDue.isBefore(Moment.FOREVER) && polledAt.isBefore(busyUntil) && isAgentBusy.getAsBoolean()) {
                // The will would make the agent release and acquire everything, under the load that has made it late.
                willDue = Moment.later(willDue, kernel.now().plus(SILENCE_TIMEOUT));
            } else if (!willDue.isAfter(polledAt)) {
                return;
            }
            if (notified && holdings.needsAudit(changes.notifications())) {
                auditDue = Moment.earlier(auditDue, polledAt.plus(AUDIT_DELAY));
            }
            if (!auditDue.isAfter(polledAt)) {
                audit();
            }
            if (!holdings.lingering().nextDue().isAfter(kernel.now())) {
                updateLingering();
            }
            holdings.announcements().runDue(kernel.now());
            if (!leaseCheckDue().isAfter(kernel.now())) {
                checkKernelLeases();
            }
        }
    }

    /** A check may wait for a frame, so it gives way to a last will, and to a lease that is about to end. */
    private Moment leaseCheckDue() {
        if (willDue.isBefore(Moment.FOREVER)) {
            return Moment.FOREVER;
        }
        Moment due = holdings.leaseCheckDue();
        Moment now = kernel.now();
        if (!due.isAfter(now)) {
            for (String system : holdings.held().systems()) {
                if (holdings.leaseEnd(system).isBefore(now.plus(MAX_CHECK_TIME))) {
                    due = Moment.later(due, holdings.leaseEnd(system));
                }
            }
        }
        return due;
    }

    private void checkKernelLeases() {
        Optional<String> whyNone = holdings.checkKernelLeases();
        if (whyNone.isEmpty() != hasKernelLeases) {
            agent.send(noteKernelLeases(whyNone));
        }
    }

    private void updateLingering() {
        holdings.endUnrestrictedLingering().forEach(it -> agent.send("lost", name(it)));
        Lingering lingering = holdings.lingering();
        lingering.update().forEach((address, count) -> agent.send("connections", name(address), count.toString()));
        Optional<Reply> tracking = lingering.tracking();
        if (tracking.isPresent() && !tracking.equals(reportedTracking)) {
            reportedTracking = tracking;
            agent.send("track", tracking.get().toString());
        }
    }

    private Moment nextDue() {
        Moment due = Moment.earlier(
                willDue, Moment.earlier(auditDue, holdings.announcements().nextDue()));
        if (willDue.isBefore(Moment.FOREVER)) {
            due = Moment.earlier(due, kernel.now().plus(LOOK_PERIOD));
        }
        due = Moment.earlier(due, holdings.suspensionDue());
        due = Moment.earlier(due, holdings.regroupDue());
        due = Moment.earlier(due, leaseCheckDue());
        due = Moment.earlier(due, holdings.lingering().nextDue());
        for (String system : holdings.held().systems()) {
            due = Moment.earlier(due, releaseDue(system));
        }
        return due;
    }

    private Moment releaseDue(String system) {
        return unreleased.getOrDefault(system, holdings.leaseEnd(system));
    }

    /** Carries out commands of one verb, and answers each. */
    private void execute(List<Command> batch) {
        Command.Verb verb = batch.get(0).verb();
        switch (verb) {
            case ALIVE, DOWN, SUSPEND, LINGER -> change(verb, batch);
            case PASS -> pass(batch);
            case TRACK -> batch.forEach(this::track);
            case RENEW -> renew(batch);
            case CLOCK ->
                batch.forEach(it -> reply(
                        it,
                        new Reply(
                                Reply.Status.OK,
                                BigDecimal.valueOf(kernel.now().nanos() / 1000, 3)
                                        .toPlainString())));
            case WILL -> batch.forEach(it -> reply(it, will.replace(it.arguments())));
            case NOWILL -> batch.forEach(it -> reply(it, will.revoke()));
            case UNKNOWN -> batch.forEach(this::refuse);
        }
        agent.flush();
        holdings.finish();
        if (verb == Command.Verb.DOWN || verb == Command.Verb.SUSPEND) {
            // The agent's core lives. On a busy host, its nowill may take longer than the timeout.
            willDue = Moment.FOREVER;
        } else if (verb != Command.Verb.CLOCK
                && willDue.isBefore(Moment.FOREVER)) { // An agent whose core hangs still asks for the clock.
            willDue = Moment.later(willDue, kernel.now().plus(SILENCE_TIMEOUT));
        }
    }

    private void track(Command command) {
        holdings.lingering().setWanted(command.arguments().equals("on"));
        reportedTracking = Optional.empty();
    }

    private void pass(List<Command> batch) {
        List<PassOrder> orders = new ArrayList<>();
        batch.forEach(it -> PassOrder.parse(it.arguments()).ifPresentOrElse(orders::add, () -> refuse(it)));
        holdings.lingering().pass(orders);
    }

    private void reply(Command command, Reply reply) {
        agent.send(command.id(), reply.toString());
    }

    private void refuse(Command unknown) {
        if (unknown.id().isEmpty()) {
            agent.send("refused", Ascii.truncate(unknown.arguments(), MAX_QUOTE_LENGTH, ""));
        } else {
            reply(unknown, Reply.failed("no such request"));
        }
    }

    private void change(Command.Verb verb, List<Command> batch) {
        List<Request> requests = new ArrayList<>();
        List<Optional<Reply>> refusals = new ArrayList<>();
        for (Command command : batch) {
            Optional<Request> request = Request.parse(command.arguments());
            if (request.isEmpty()) {
                refusals.add(Optional.of(Reply.failed("SYSTEM DATUM CONFIG_JSON is missing")));
            } else if (verb == Command.Verb.ALIVE
                    && unreleased.containsKey(request.get().system())) {
                refusals.add(Optional.of(Reply.failed(command.system() + " is not yet released")));
            } else {
                refusals.add(Optional.empty());
                requests.add(request.get());
            }
        }
        Iterator<Reply> replies = apply(verb, requests).iterator();
        // A down may have released the last address that was stuck.
        reportReleased(List.copyOf(unreleased.keySet()));
        for (int at = 0; at < batch.size(); at++) {
            reply(batch.get(at), refusals.get(at).orElseGet(replies::next));
        }
    }

    private List<Reply> apply(Command.Verb verb, List<Request> requests) {
        try {
            return switch (verb) {
                case ALIVE -> holdings.acquire(requests);
                case SUSPEND -> holdings.suspend(requests);
                case LINGER -> holdings.linger(requests);
                default -> holdings.release(requests);
            };
        } catch (RuntimeException e) {
            return Collections.nCopies(requests.size(), Reply.failed(e));
        }
    }

    private void renew(List<Command> batch) {
        Moment now = kernel.now();
        Map<String, Moment> ends = new LinkedHashMap<>();
        for (Command command : batch) {
            Moment until = command.until();
            if (!until.isAfter(now)) {
                refuseRenewal(
                        command.system(), "too late by " + now.since(until).toMillis() + " ms");
            } else if (until.isAfter(now.plus(MAX_LEASE))) {
                refuseRenewal(command.system(), "longer than a day");
            } else {
                ends.put(command.system(), until);
            }
        }
        if (ends.isEmpty()) {
            return;
        }
        for (Map.Entry<String, PacketFilter.Refusal> each : holdings.renew(ends).entrySet()) {
            if (ends.containsKey(each.getKey())) {
                refuseRenewal(each.getKey(), each.getValue().reason());
            }
        }
    }

    private void refuseRenewal(String system, String reason) {
        holdings.requireLease(system);
        agent.send("refused renew", PercentEncoding.encode(system), reason);
    }

    /**
     * Releases the systems whose leases have ended. They go together: one after the other, they would outlast the
     * guard.
     */
    private void endLeases() {
        Moment now = kernel.now();
        List<String> systems = new ArrayList<>();
        List<VirtualAddress> leaving = new ArrayList<>();
        for (String system : holdings.held().systems()) {
            if (!releaseDue(system).isAfter(now)) {
                systems.add(system);
                leaving.addAll(holdings.held().of(system));
            }
        }
        if (systems.isEmpty()) {
            return;
        }
        Duration late = now.since(systems.stream().map(this::releaseDue).reduce(Moment.NEVER, Moment::later));
        Map<AddressKey, String> failures = holdings.remove(leaving, true);
        for (VirtualAddress address : leaving) {
            String failure = failures.get(address.key());
            if (failure != null) {
                unreleased.put(address.system(), now.plus(RETRY_DELAY));
                agent.send("unreleased", name(address), failure);
            }
        }
        reportReleased(systems);
        agent.flush();
        // If this process is late, the whole host has probably stalled, and the agent is only just waking up. The will
        // would end the suspended connections, and it has lost as much of its head start over the vote.
        willDue = kernel.now().plus(SILENCE_TIMEOUT).plus(holdings.mayLingerAfterSuspension() ? late : Duration.ZERO);
        // The leases of several systems may end one after the other, and their times add up.
        Duration excused = BUSY_TIMEOUT_PER_ADDRESS.multipliedBy(leaving.size() - failures.size());
        Moment excusedUntil = Moment.later(busyUntil, kernel.now()).plus(excused);
        busyUntil = Moment.earlier(excusedUntil, kernel.now().plus(BUSY_TIMEOUT));
        holdings.finish();
    }

    /** Reports those of these systems of which nothing is held any more. */
    private void reportReleased(List<String> systems) {
        for (String system : systems) {
            if (holdings.held().of(system).isEmpty()) {
                unreleased.remove(system);
                agent.send("released", PercentEncoding.encode(system));
            }
        }
    }

    private void audit() {
        auditDue = kernel.now().plus(AUDIT_PERIOD);
        if (holdings.held().isEmpty()) {
            return;
        }
        try {
            for (VirtualAddress address : holdings.audit()) {
                agent.send("lost", name(address));
            }
        } catch (IOException e) {
            log.warn(Reply.reason(e));
            auditDue = kernel.now().plus(RETRY_DELAY);
        }
    }

    /** Returns whether nothing is held any more. */
    private boolean releaseAll() throws ErrnoException {
        Map<AddressKey, String> failures = holdings.remove(holdings.held().all(), false);
        for (int attempt = 1; attempt < MAX_FINAL_ATTEMPTS && !failures.isEmpty(); attempt++) {
            kernel.sleep(FINAL_RETRY_DELAY);
            failures = holdings.remove(holdings.held().all(), false);
        }
        for (String reason : failures.values()) {
            log.warn(reason);
        }
        return holdings.held().isEmpty();
    }

    private static String name(VirtualAddress address) {
        return PercentEncoding.encode(address.system()) + " " + PercentEncoding.encode(address.datum());
    }
}
