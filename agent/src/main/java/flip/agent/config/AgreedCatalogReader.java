package flip.agent.config;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.CatalogReader;
import flip.systems.catalog.Document;
import java.util.Optional;

/**
 * Reads the cluster's part of a configuration, as it is for one server: a text that a quorum agreed
 * on, or that another server proposes. This server may be missing in it.
 *
 * @param self server whose overrides apply
 */
public record AgreedCatalogReader(ServerId self) implements CatalogReader {
    @Override
    public Catalog read(String text) {
        return Document.read(
                text,
                part -> read(new Problems("the cluster's configuration", part, false), false));
    }

    /**
     * Reads a configuration that is about to be proposed, with all checks of the cluster's part of
     * a file. Keys of one server may be there, or not.
     *
     * @param problems has the text, and gets all problems
     * @throws IllegalArgumentException with each error on a line of its own
     */
    public Catalog check(Problems problems) {
        return read(problems, true);
    }

    private Catalog read(Problems problems, boolean isNew) {
        return JsonParser.parse(problems)
                .flatMap(root -> JsonFields.of(root, ConfigKeys.FILE, problems))
                .flatMap(
                        fields -> {
                            ClusterConfigReader cluster = new ClusterConfigReader(fields);
                            ImmutableList<ServerEntry> servers = cluster.servers();
                            Optional<Catalog> catalog = cluster.catalog(servers, self);
                            if (isNew) {
                                AddressSystems addresses = new AddressSystems(fields, servers);
                                addresses.check();
                                catalog.ifPresent(addresses::checkGuard);
                            }
                            return catalog.filter(it -> !problems.hasErrors());
                        })
                .orElseThrow(() -> new IllegalArgumentException(Problem.errors(problems.all())));
    }
}
