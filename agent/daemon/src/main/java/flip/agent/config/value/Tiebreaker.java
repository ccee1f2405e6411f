package flip.agent.config.value;

import com.google.gson.JsonParser;
import flip.agent.config.json.Problem;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Witness;
import flip.systems.catalog.Document;

/**
 * Finds a pair that lacks a tiebreaker by mistake. Such a cluster works until the first crash, and only then turns out
 * to be unable to fail over. An administrator who wants it anyway says so by writing {@code "quorum": 2}.
 */
public final class Tiebreaker {
    /** What is wrong, in the same words for a file and for a running cluster. */
    public static final String MISSING =
            "the cluster has two voters and no tiebreaker, so nothing can fail over when one of them fails";

    public static final String REMEDY = "Add a witness or an arbiter, as docs/guides/witness.md describes. If you want"
            + " no automatic failover, write \"quorum\": 2.";

    /** The weaker promise of a gateway as witness, as a clause. All commands use these words. */
    public static final String GATEWAY_RISK =
            "a gateway witness risks a split brain, because both servers can hold the same address"
                    + " while they can reach the gateway but not each other";

    private Tiebreaker() {}

    /** Returns whether a configuration has two voters, and neither a witness nor a {@code quorum}. */
    public static boolean isMissing(ClusterConfig configuration) {
        return configuration.roster().voters().size() == 2
                && configuration.witness().equals(Witness.NONE)
                && !JsonParser.parseString(Document.filePart(configuration.text()))
                        .getAsJsonObject()
                        .has("quorum");
    }

    /** Returns whether this problem of a file is the missing tiebreaker. */
    public static boolean isReportedBy(Problem problem) {
        return problem.what().equals(MISSING);
    }
}
