package flip.agent.helper.net;

import flip.agent.address.AddressSpec;
import java.io.IOException;

/** The interface in the config of an address is not on this host. */
public final class NoSuchInterfaceException extends IOException {
    private static final long serialVersionUID = 1;

    public NoSuchInterfaceException(AddressSpec spec) {
        super(
                "this host has no interface \"%s\": correct \"interface\" in the config of system \"%s\" (or for this server alone, in servers.%s.config)"
                        .formatted(
                                spec.options().interfaceName(),
                                spec.system(),
                                System.getenv().getOrDefault("FLIP_SERVER", "ID")));
    }
}
