package flip.agent.config;

import flip.agent.config.json.Problems;
import flip.agent.config.read.ClusterReader;
import flip.agent.config.rules.ClusterRules;
import flip.agent.config.value.WrittenCluster;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.util.Optional;

/**
 * The cluster's part of one text, after the readers and then the rules have seen it.
 *
 * @param spec empty if the text has errors
 */
record ClusterPart(WrittenCluster written, Optional<ClusterSpec> spec) {
    /** Reads a text that a quorum has agreed on. */
    static ClusterPart ofAgreed(ClusterReader reader, Optional<ServerId> self, Problems problems) {
        WrittenCluster written = reader.read(self);
        ClusterRules.checkAny(written, problems);
        return new ClusterPart(written, reader.spec(written));
    }

    /** Reads a file or a proposal, to which more rules apply. */
    static ClusterPart ofNew(ClusterReader reader, Optional<ServerId> self, Problems problems) {
        ClusterPart part = ofAgreed(reader, self, problems);
        ClusterRules.checkNew(part.written, reader.addresses(), part.spec, problems);
        return part;
    }
}
