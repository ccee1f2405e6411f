package flip.agent.config;

import flip.agent.config.json.ProblemText;
import flip.agent.config.read.JsonFields;
import flip.agent.os.Interfaces;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the id of this server among the configured ones. */
final class LocalIdReader {
    private LocalIdReader() {}

    /** Finds the server. Empty, with a problem, when the id is not configured. */
    static Optional<ServerId> read(LocalIdSource self, Collection<Server> servers, JsonFields file) {
        if (servers.isEmpty()) {
            return Optional.empty();
        }
        Collection<String> ids =
                servers.stream().map(server -> server.id().value()).toList();
        Optional<String> inFile = file.text("id", "Write the id of this server.");
        if (self instanceof LocalIdSource.Named named) {
            String how = "this server was started as " + ProblemText.quoted(named.id());
            return among(ids, named.id(), "servers", how, file);
        }
        if (inFile.isPresent()) {
            String how = "id is " + ProblemText.quoted(inFile.get());
            return among(ids, inFile.get(), "id", how, file);
        }
        if (self instanceof LocalIdSource.OfHost host && !file.has("id")) {
            String name = host.hostName();
            String how = "the file has no \"id\", and the name of this host is " + ProblemText.quoted(name);
            return byName(ids, name)
                    .or(() -> host.formerId().filter(ids::contains).map(ServerId::new))
                    .or(() -> byAddress(servers))
                    .or(() -> among(ids, name, "servers", how, file));
        }
        return servers.stream().map(Server::id).findFirst();
    }

    /** The server with the name of this host. One of the two names may lack the domain, as host names often do. */
    private static Optional<ServerId> byName(Collection<String> ids, String name) {
        if (ids.contains(name)) {
            return Optional.of(new ServerId(name));
        }
        List<String> similar = ids.stream()
                .filter(id -> id.startsWith(name + ".") || name.startsWith(id + "."))
                .toList();
        return similar.size() == 1 ? Optional.of(new ServerId(similar.get(0))) : Optional.empty();
    }

    /** The only server whose address an interface of this host has. No host name is looked up. */
    private static Optional<ServerId> byAddress(Collection<Server> servers) {
        List<Server> here = servers.stream()
                .filter(server -> server.hosts().stream().anyMatch(Interfaces::hasAddress))
                .toList();
        return here.size() == 1 ? Optional.of(here.get(0).id()) : Optional.empty();
    }

    private static Optional<ServerId> among(
            Collection<String> ids, String id, String key, String how, JsonFields file) {
        if (ids.contains(id)) {
            return Optional.of(new ServerId(id));
        }
        file.refuse(
                key,
                how + ", but the servers are " + ProblemText.list(ids),
                ProblemText.didYouMean(
                        id,
                        ids,
                        "Write one of them as \"id\", start with -n ID, or add this server to the" + " file."));
        return Optional.empty();
    }
}
