package flip.agent.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.agent.config.read.ClusterReader;
import flip.agent.config.read.JsonFields;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.Document;
import java.util.Optional;

/**
 * Reads the cluster's part of a configuration, as it is for one server: a text that a quorum agreed on, or that another
 * server proposes. This server may be missing in it.
 *
 * @param self server whose overrides apply; empty for none
 */
public record AgreedSpecReader(Optional<ServerId> self) implements ClusterSpecReader {
    /**
     * The latest results, by reader and text. A drain is a new revision with the same settings, and a change is read by
     * several threads before it reaches the node, which must not spend its lease on parsing.
     */
    private static final Cache<Key, ClusterSpec> RECENT =
            CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(3).build();

    private record Key(Optional<ServerId> self, String text) {}

    public AgreedSpecReader(ServerId self) {
        this(Optional.of(self));
    }

    /** Returns a reader for a caller that needs only what all servers share. */
    public static AgreedSpecReader forAnyServer() {
        return new AgreedSpecReader(Optional.empty());
    }

    @Override
    public ClusterSpec read(String text) {
        return Document.read(text, this::readSettings);
    }

    private ClusterSpec readSettings(String text) {
        Key key = new Key(self, text);
        ClusterSpec spec = RECENT.getIfPresent(key);
        if (spec == null) {
            spec = read(Problems.ignoringUnknownKeys("the cluster's configuration", text), false);
            RECENT.put(key, spec);
        }
        return spec;
    }

    /**
     * Reads a configuration that is about to be proposed, with all checks of the cluster's part of a file. Keys of one
     * server may be there, or not.
     *
     * @param problems has the text, and gets all problems
     * @throws IllegalArgumentException with each error on a line of its own
     */
    public ClusterSpec check(Problems problems) {
        return read(problems, true);
    }

    private ClusterSpec read(Problems problems, boolean isNew) {
        return JsonFields.ofFile(problems)
                .flatMap(fields -> {
                    ClusterReader reader = new ClusterReader(fields);
                    ClusterPart part = isNew
                            ? ClusterPart.ofNew(reader, self, problems)
                            : ClusterPart.ofAgreed(reader, self, problems);
                    return part.spec().filter(it -> !problems.hasErrors());
                })
                .orElseThrow(() -> new IllegalArgumentException(Problem.errors(problems.all())));
    }
}
