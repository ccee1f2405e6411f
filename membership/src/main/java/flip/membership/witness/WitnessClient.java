package flip.membership.witness;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Asks the witness one question at a time. Each purpose has its own client, so that none has to wait for another. */
final class WitnessClient {
    /** Purpose of a client. The request ids of two purposes never collide. */
    enum Purpose {
        CLAIM,
        TEST,
        HANDOFF,
        RECOVERY_CHECK,
        RECOVERY_RECORD
    }

    /** Time beyond its timeout after which a request counts as lost. */
    private static final Duration ANSWER_GRACE = Duration.ofSeconds(1);

    private final PairMember self;
    private long id;
    private Moment expiresAt = Moment.FOREVER;

    WitnessClient(PairMember self, Purpose purpose) {
        this.self = self;
        id = List.of(Purpose.values()).indexOf(purpose);
    }

    /**
     * Returns the value that a voter stores as its claim. Only letters and digits of the id are kept, so the value also
     * has the id's digest, which tells similar ids apart.
     */
    static String value(ServerId server, long identity) {
        return "%s.%016x".formatted(readable(server), identity ^ Wire.digest(server.value()));
    }

    private static String readable(ServerId server) {
        return server.value().replaceAll("[^A-Za-z0-9]", "_");
    }

    /** Finds the voter whose value that is. */
    static Optional<ServerId> voterOf(View view, String value) {
        return view.voters().stream()
                .filter(it ->
                        value(it, view.stateOf(it).orElseThrow().identity()).equals(value))
                .findFirst();
    }

    /**
     * Claims a name of the present generation. The witness must be a store.
     *
     * @param suffix end of the name, after the cluster and the generation
     * @param claimant voter whose value is offered. Only a test may name the peer
     */
    void claim(Moment now, String suffix, ServerId claimant, WitnessOutput output) {
        View known = self.knownView();
        long identity = claimant.equals(self.id())
                ? self.state().identity()
                : known.stateOf(claimant).orElseThrow().identity();
        String name = name(known.generation(), suffix);
        send(
                now,
                new WitnessRequest.Claim(
                        nextId(), WitnessRequest.Claim.TIMEOUT, program(), name, value(claimant, identity)),
                output);
    }

    /** Sends a {@link WitnessRequest.Probe}. The witness must be a gateway. */
    void probe(Moment now, boolean checksAddresses, boolean pings, WitnessOutput output) {
        Duration timeout = WitnessRequest.Probe.timeoutFor(self.timing());
        String gateway = ((Witness.Gateway) self.witness()).address();
        send(now, new WitnessRequest.Probe(nextId(), timeout, gateway, checksAddresses, pings), output);
    }

    /** Reads a name of the present generation. The witness must be a store. */
    void get(Moment now, String suffix, WitnessOutput output) {
        String name = name(self.knownView().generation(), suffix);
        send(now, new WitnessRequest.Get(nextId(), WitnessRequest.Claim.TIMEOUT, program(), name), output);
    }

    /** Stores a handoff record under a name of that generation. The witness must be a store. */
    void put(Moment now, long generation, String suffix, Handoff handoff, WitnessOutput output) {
        String name = name(generation, suffix);
        send(now, new WitnessRequest.Put(nextId(), WitnessRequest.Claim.TIMEOUT, program(), name, handoff), output);
    }

    /** Reads the recovery record of the present cluster. The witness must be a store. */
    void getRecoveryRecord(Moment now, WitnessOutput output) {
        String name = recoveryName(self.knownView().clusterId());
        send(now, new WitnessRequest.Get(nextId(), WitnessRequest.Claim.TIMEOUT, program(), name), output);
    }

    /**
     * Records that a recovery has replaced that cluster. The record is a plain claim, which every witness program can
     * store, and which a server can read even if it has missed a change of the cluster key.
     */
    void storeRecoveryRecord(Moment now, Witness.Store store, long clusterId, WitnessOutput output) {
        send(
                now,
                new WitnessRequest.Claim(
                        nextId(),
                        WitnessRequest.Claim.TIMEOUT,
                        store.program(),
                        recoveryName(clusterId),
                        recoveryValue(clusterId)),
                output);
    }

    /** Returns whether the answer is the recovery record of that cluster, as opposed to, say, an error message. */
    static boolean isRecoveryRecord(WitnessAnswer answer, long clusterId) {
        return answer instanceof WitnessAnswer.Stored stored && stored.value().equals(recoveryValue(clusterId));
    }

    /** The name has no generation, because the lost server may have begun some that the survivor never heard of. */
    private static String recoveryName(long clusterId) {
        return "flip-%016x-recovered".formatted(clusterId);
    }

    private static String recoveryValue(long clusterId) {
        return "recovered.%016x".formatted(clusterId);
    }

    private ImmutableList<String> program() {
        return ((Witness.Store) self.witness()).program();
    }

    private String name(long generation, String suffix) {
        return "flip-%016x-%d%s".formatted(self.knownView().clusterId(), generation, suffix);
    }

    private long nextId() {
        id += Purpose.values().length;
        return id;
    }

    private void send(Moment now, WitnessRequest request, WitnessOutput output) {
        expiresAt = now.plus(request.timeout()).plus(ANSWER_GRACE);
        output.ask(request);
    }

    boolean isWaiting() {
        return !expiresAt.equals(Moment.FOREVER);
    }

    /** Ends the open request if this is its answer. Returns whether it is. */
    boolean complete(WitnessAnswer answer) {
        boolean expected = isWaiting() && answer.id() == id;
        if (expected) {
            cancel();
        }
        return expected;
    }

    /** Returns a failure in place of an answer that is overdue. */
    Optional<WitnessAnswer> expired(Moment now) {
        return now.isBefore(expiresAt) ? Optional.empty() : Optional.of(new WitnessAnswer.Unknown(id, "no answer"));
    }

    /** Ignores the answer to the open request. */
    void cancel() {
        expiresAt = Moment.FOREVER;
    }

    /** Reason why an answer names no winner. */
    static String failure(WitnessAnswer answer) {
        if (answer instanceof WitnessAnswer.Unknown unknown) {
            return unknown.reason();
        }
        if (answer instanceof WitnessAnswer.Stored stored) {
            return "the answer \"" + stored.value() + "\" was stored by neither server";
        }
        return answer instanceof WitnessAnswer.Probed
                ? "the gateway does not answer"
                : "the witness program does not read back what it has stored";
    }
}
