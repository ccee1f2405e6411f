package flip.membership;

import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessOutput;
import flip.membership.witness.WitnessRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the effects of one call, in order. A message that commits this server to something, such as a promise, waits
 * until the state at the end of the call is durable, so that a crash cannot undo what was said. After a start, every
 * message waits for the first write.
 */
final class Effects implements WitnessOutput {
    // Numbers of the write that a message waits for.
    private static final long NO_WRITE = 0;
    private static final long FIRST_WRITE = 1;

    private final StateTracker stateTracker;
    private final List<Effect> effects = new ArrayList<>();
    private final List<Effect.Send> whenDurable = new ArrayList<>();

    Effects(StateTracker stateTracker) {
        this.stateTracker = stateTracker;
    }

    /**
     * Sends a message at once. Right after a start, the message waits for the first write, which reserves the sequence
     * numbers.
     */
    @Override
    public void send(ServerId to, Message.Body body) {
        effects.add(new Effect.Send(to, body, stateTracker.isReady() ? NO_WRITE : FIRST_WRITE));
    }

    /** Sends a message once the state that this server has at the end of the call is durable. */
    void sendWhenDurable(ServerId to, Message.Body body) {
        whenDurable.add(new Effect.Send(to, body, NO_WRITE));
    }

    void note(Notice notice) {
        effects.add(new Effect.Note(notice));
    }

    /** Adds the notice if the rate limit allows it. */
    void note(Moment now, RateLimit limit, Notice notice) {
        if (limit.tryAcquire(now)) {
            note(notice);
        }
    }

    void add(Effect effect) {
        effects.add(effect);
    }

    @Override
    public void ask(WitnessRequest request) {
        add(new Effect.AskWitness(request));
    }

    @Override
    public void noteDecision(ServerId server, String text) {
        note(new Notice.Generic(Notice.Code.WITNESS_DECIDED, text).with("server", server));
    }

    @Override
    public void noteRecordStored(String text) {
        note(new Notice.Generic(Notice.Code.WITNESS_DECIDED, text));
    }

    @Override
    public void noteWaiting(String reason) {
        note(new Notice.Generic(Notice.Code.JOIN_WAITING, "waiting: " + reason));
    }

    @Override
    public void noteFailure(String text) {
        note(new Notice.Generic(Notice.Code.WITNESS_FAILED, text));
    }

    @Override
    public void noteRecovery(String text) {
        note(new Notice.Generic(Notice.Code.WITNESS_READY, text));
    }

    /** Returns all effects. The write comes before the messages that wait for it. */
    List<Effect> complete() {
        stateTracker.flush().ifPresent(effects::add);
        for (Effect.Send send : whenDurable) {
            effects.add(new Effect.Send(send.to(), send.body(), stateTracker.bindingNumber()));
        }
        whenDurable.clear();
        return List.copyOf(effects);
    }

    /** Returns a limit for {@link #note(Moment, RateLimit, Notice)}: one notice a minute. */
    static RateLimit warningLimit() {
        return new RateLimit(Duration.ofMinutes(1), 1);
    }
}
