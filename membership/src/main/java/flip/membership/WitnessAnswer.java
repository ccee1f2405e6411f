package flip.membership;

/** Outcome of the {@link WitnessRequest} with the same id. */
public sealed interface WitnessAnswer {
    long id();

    /** The store has this value under the name. */
    record Stored(long id, String value) implements WitnessAnswer {}

    /**
     * A probe has ended.
     *
     * @param isAddressInUse whether another host has answered for an address of the cluster
     */
    record Probed(long id, boolean gatewayAnswers, boolean isAddressInUse) implements WitnessAnswer {}

    /**
     * The request has failed. A claim may have landed all the same.
     *
     * @param reason for people
     */
    record Unknown(long id, String reason) implements WitnessAnswer {}
}
