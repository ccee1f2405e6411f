package flip.membership.witness;

import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;

/** Receiver of what the casting vote wants to have done. */
public interface WitnessOutput {
    /** Asks the witness. The answer must be passed to {@link CastingVote#answered}. */
    void ask(WitnessRequest request);

    /** Sends a message to another server. */
    void send(ServerId to, Message.Body body);

    /** Tells the operator that the witness has decided in favour of that server. */
    void noteDecision(ServerId server, String text);

    /** Tells the operator that a record for the other server is in the store. */
    void noteRecordStored(String text);

    /** Tells the operator why this server does not use its casting vote. */
    void noteWaiting(String reason);

    /** Warns the operator that the witness cannot do its work. */
    void noteFailure(String text);

    /** Tells the operator that the witness works again. */
    void noteRecovery(String text);
}
