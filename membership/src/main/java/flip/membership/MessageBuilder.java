package flip.membership;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.membership.witness.CastingVote;
import java.time.Duration;
import java.util.stream.Stream;

/** Adds the header to each message at the moment when it leaves. */
final class MessageBuilder {
    private final LocalServer self;
    private final LocalIncarnation local;
    private final LocalFlags flags;
    private final ViewLag viewLag;
    private final CastingVote castingVote;

    MessageBuilder(
            LocalServer self, LocalIncarnation local, LocalFlags flags, ViewLag viewLag, CastingVote castingVote) {
        this.self = self;
        this.local = local;
        this.flags = flags;
        this.viewLag = viewLag;
        this.castingVote = castingVote;
    }

    LocalFlags flags() {
        return flags;
    }

    /** Makes a message. The header tells what is durable on this server and true at this moment. */
    Message build(Moment now, ServerId to, Message.Body body) {
        PersistentState durable = self.stateTracker().durable();
        long sequenceNumber = self.sequenceNumbers().next(now, to);
        if (sequenceNumber >= durable.sequenceLimit()) {
            throw new AssertionError(
                    "sequence number " + sequenceNumber + " is not reserved: " + durable.sequenceLimit());
        }
        View view = durable.knownView();
        // An ack echoes its own ping. So even the answer to a first, unproven ping is accepted by its sender.
        long echo = body instanceof Message.Ack ack
                ? ack.pingNumber()
                : self.members().find(to).map(Member::echo).orElse(0L);
        // R20: a server that cannot act on the known view sends incarnation 0, as it does at its start. The others then
        // vote it down and take over its data, which nobody would hold otherwise.
        boolean active = !viewLag.isTooOld();
        return new Message(
                new Header(
                        self.id(),
                        durable.identity(),
                        active ? local.incarnation().number() : 0,
                        sequenceNumber,
                        echo,
                        view.clusterId(),
                        view.generation(),
                        view.epoch(),
                        active ? Math.max(0, local.settled()) : 0,
                        self.knownConfigs().toOffer(now, durable),
                        local.wants(),
                        active && now.isBefore(local.leaseUntil()),
                        allFlags(),
                        self.writeLatency().estimate(now),
                        active ? local.releaseProgress() : ReleaseProgress.NONE,
                        flags.overdueGroups(),
                        self.version(),
                        flags.unreleased()),
                body);
    }

    private ImmutableSet<Header.Flag> allFlags() {
        return self.peer().isEmpty()
                ? flags.latest()
                : Stream.concat(flags.latest().stream(), castingVote.flags()).collect(Sets.toImmutableEnumSet());
    }

    /**
     * Makes the last will for one receiver: the next incarnation wants out. The message says nothing about views and
     * data.
     */
    Message buildLastWill(Moment now, ServerId to, long nextIncarnation) {
        Message.LastWill will = new Message.LastWill();
        Header present = build(now, to, will).header();
        return new Message(
                new Header(
                        present.sender(),
                        present.identity(),
                        nextIncarnation,
                        present.sequenceNumber(),
                        present.echo(),
                        present.clusterId(),
                        present.generation(),
                        present.epoch(),
                        0,
                        present.configVersion(),
                        Header.Wants.OUT,
                        false,
                        ImmutableSet.of(),
                        Duration.ZERO,
                        ReleaseProgress.NONE,
                        OverdueGroups.NONE,
                        self.version(),
                        UnreleasedData.NONE),
                will);
    }

    /** Reserves the next block of sequence numbers long before the present one is used up. */
    void reserve() {
        long limit = self.stateTracker().current().sequenceLimit();
        if (limit - self.sequenceNumbers().peek() < StateTracker.SEQUENCE_BLOCK / 2) {
            self.stateTracker().sequenceLimit(limit + StateTracker.SEQUENCE_BLOCK);
        }
    }
}
