package flip.agent.helper.driver;

import flip.agent.helper.driver.NftRunner.UnsupportedException;
import flip.agent.kernel.Nftables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * Finds out whether {@link RenewalPackets} are dropped on this host, or only late, without waiting for them.
 *
 * <p>Each round sends frames to a pair of tables that only count them. One frame in each table passes the trial,
 * however late it is. The trial fails after a number of rounds and not after a time, so a stall of this process,
 * however long, uses up only one round. The tables are not those of the leases, because a late frame could pass there
 * for the confirmation of a renewal (I3). They exist only during a trial.
 */
final class RenewalTrial {
    /** The least time between two rounds. */
    static final Duration ROUND_DELAY = Duration.ofMillis(200);

    private static final int MAX_ROUNDS = 10;

    enum Outcome {
        PASSED,
        PENDING,
        FAILED
    }

    private final Nftables nftables;
    private final NftRunner nft;
    private final RenewalPackets packets;
    private final LeaseTables tables;

    /** The tables as this trial made them. Empty before that. */
    private List<ByteBuffer> fingerprint = List.of();

    private boolean mayHaveTables;
    private int roundsLeft = MAX_ROUNDS;

    /** The runner must be the trial's own, because it keeps only one run going. */
    RenewalTrial(Nftables nftables, NftRunner nft, RenewalPackets packets, String tag) {
        this.nftables = nftables;
        this.nft = nft;
        this.packets = packets;
        // The token only keeps the trials of two drivers on one host apart.
        tables = new LeaseTables(tag + "_trial", tag.hashCode());
    }

    /**
     * Runs one round. A trial that has failed may go on, and passes as soon as frames arrive again.
     *
     * @throws IOException if the host is too busy to tell, in which case the round does not count
     */
    Outcome runRound() throws IOException {
        try {
            makeTablesIfChanged();
            packets.sendUnconfirmed(tables, Renewals.Order.NOTHING);
            if (nftables.counter(tables.inet(), LeaseRules.COUNTER) > 0
                    && nftables.counter(tables.arp(), LeaseRules.COUNTER) > 0) {
                return Outcome.PASSED;
            }
        } catch (UnsupportedException e) {
            return countFailure();
        } catch (IOException e) {
            fingerprint = List.of(); // The tables may have been flushed before it was read.
            throw e;
        }
        return countFailure();
    }

    private Outcome countFailure() {
        roundsLeft = Math.max(0, roundsLeft - 1);
        return roundsLeft == 0 ? Outcome.FAILED : Outcome.PENDING;
    }

    /** After a flush, the frames that have arrived are no longer known, so the rounds begin again. */
    private void makeTablesIfChanged() throws IOException {
        if (!fingerprint.equals(tables.readFingerprint(nftables))) {
            mayHaveTables = true;
            nft.run(LeaseRules.trialScript(tables.name(), tables.token()), Nft.IDLE_TIMEOUT);
            fingerprint = tables.readFingerprint(nftables);
            roundsLeft = MAX_ROUNDS;
        }
    }

    /** Ends the trial, if there is one. The next round begins another. */
    void end() throws IOException {
        fingerprint = List.of();
        roundsLeft = MAX_ROUNDS;
        if (mayHaveTables) {
            nft.abandon();
            nftables.commit(tables.delete());
            mayHaveTables = false;
        }
    }
}
