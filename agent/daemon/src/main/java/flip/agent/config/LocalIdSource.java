package flip.agent.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Source of this server's id. */
public sealed interface LocalIdSource {
    /** The id that an operator named, as an option or else in the variable FLIP_ID. */
    static Optional<String> named(Optional<String> option) {
        return option.or(() -> Optional.ofNullable(System.getenv("FLIP_ID"))).filter(id -> !id.isEmpty());
    }

    /** Usual source for agent and commands: an operator, or else the file or the host. */
    static LocalIdSource of(Optional<String> option) {
        return named(option).<LocalIdSource>map(Named::new).orElseGet(() -> new OfHost(hostName()));
    }

    /**
     * Name of this host, without a name server, which may hang. Empty when the host does not tell it: then it matches
     * no server, which the caller reports.
     */
    static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /** Id named by an operator. The id in the file does not matter. */
    record Named(String id) implements LocalIdSource {}

    /**
     * Id in the file, or else the name of the host, or else the former id, or else the server with an address of the
     * host.
     *
     * @param formerId with which this host has joined a cluster. Its addresses may have changed since, or be late
     */
    record OfHost(String hostName, Optional<String> formerId) implements LocalIdSource {
        public OfHost(String hostName) {
            this(hostName, Optional.empty());
        }
    }

    /** Id in the file, or else any, because the file is only checked. */
    record Anyone() implements LocalIdSource {}
}
