package flip.agent.config;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.SystemSpec;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code witness}, and refuses each configuration in which a witness could not keep its promise. */
final class WitnessReader {
    private static final String USE_A_STORE = "Use a storage witness or an arbiter instead.";

    private final JsonFields file;
    private final List<ServerEntry> servers;
    private final Collection<SystemSpec> systems;

    WitnessReader(JsonFields file, List<ServerEntry> servers, Collection<SystemSpec> systems) {
        this.file = file;
        this.servers = servers;
        this.systems = systems;
    }

    /** The value in a file that names the program of a store. */
    static Optional<Json> program(Json.ObjectNode file) {
        return file.object("witness").find("program");
    }

    /** Reads the witness. The result means nothing after an error, which is then in the problems. */
    Witness read() {
        return file.object()
                .find("witness")
                .flatMap(value -> JsonFields.of(value, ConfigKeys.WITNESS, file.problems()))
                .map(this::read)
                .orElse(Witness.NONE);
    }

    /** Refuses a heartbeat so long that an ordinary pause would make a server ask for the casting vote (W2). */
    void checkHeartbeat(Timing timing) {
        Duration shortestTimeout = timing.gossipInterval().multipliedBy(3);
        if (file.has("witness") && shortestTimeout.compareTo(timing.pingTimeout()) > 0) {
            file.refuse(
                    file.has("gossip_interval") ? "gossip_interval" : "ping_timeout",
                    "with a witness, gossip_interval must be at most a third of ping_timeout",
                    "Lower \"gossip_interval\" to %d, or raise \"ping_timeout\" to %d."
                            .formatted(timing.pingTimeout().toMillis() / 3, shortestTimeout.toMillis()));
        }
    }

    private Witness read(JsonFields witness) {
        checkVoters();
        if (witness.has("program") == witness.has("gateway")) {
            file.refuse(
                    "witness",
                    "a witness needs either \"program\" or \"gateway\"",
                    "Write {\"program\": \"witness_s3\"}, for instance.");
            return Witness.NONE;
        }
        return witness.has("program") ? store(witness) : gateway(witness);
    }

    private void checkVoters() {
        long voters = servers.stream().filter(it -> it.server().voter()).count();
        if (voters != 2 && !servers.isEmpty()) {
            file.refuse(
                    "witness",
                    "a witness needs exactly two voters, not " + voters,
                    voters > 2
                            ? "Three or more voters do not need a witness. Remove \"witness\", or remove"
                                    + " the arbiter in the same change."
                            : "Add a second voter, or remove \"witness\".");
        }
        if (file.has("quorum")) {
            file.refuse("quorum", "with a witness, the quorum is always two of three votes", "Remove \"quorum\".");
        }
    }

    private static Witness store(JsonFields witness) {
        if (witness.has("accept_two_owners")) {
            witness.refuse(
                    "accept_two_owners", "\"accept_two_owners\" applies only to a \"gateway\" witness", "Remove it.");
        }
        return new Witness.Store(SupervisionReader.program(witness, "program").words());
    }

    private Witness gateway(JsonFields witness) {
        if (!witness.flag("accept_two_owners").orElse(false)) {
            witness.refuse(
                    "accept_two_owners",
                    Guarantees.GATEWAY_RISK,
                    "To accept that, write \"accept_two_owners\": true. Otherwise, use a storage witness.");
        }
        if (servers.size() > 2) {
            witness.refuse(
                    "gateway",
                    "a gateway witness is for two servers only, not for " + servers.size(),
                    "Let a third server vote, and remove \"witness\".");
        }
        checkSystems(witness);
        String remedy = "Write the address of the router in the network of the floating IPs, such as \"10.0.0.1\".";
        Optional<String> text = witness.text("gateway", remedy);
        Optional<IpAddress> gateway = text.flatMap(IpAddress::parseVirtual).filter(it -> isOtherHost(it.inetAddress()));
        if (gateway.isEmpty()) {
            text.ifPresent(it ->
                    witness.refuse("gateway", ProblemText.quoted(it) + " cannot be the address of a gateway", remedy));
            return Witness.NONE;
        }
        if (ownAddresses().anyMatch(gateway.get().inetAddress()::equals)) {
            witness.refuse(
                    "gateway",
                    "the gateway " + gateway.get() + " is a server or a floating IP of this cluster",
                    remedy);
        }
        return new Witness.Gateway(gateway.get().toString());
    }

    private void checkSystems(JsonFields witness) {
        Json.ObjectNode written = file.object().object("cluster").object("system");
        for (SystemSpec spec : systems) {
            for (String key : ImmutableList.of("run", "follow")) {
                written.object(spec.name())
                        .find(key)
                        .ifPresent(value -> file.problems()
                                .error(
                                        value.position(),
                                        ("\"%s\" must never be active on two servers, and a gateway"
                                                        + " witness cannot guarantee that")
                                                .formatted(key),
                                        USE_A_STORE));
            }
            // With a gateway, only the end of a lease prevents a second owner.
            if (spec.policy() == SystemSpec.NoQuorumPolicy.FREEZE && spec.kind() != SystemSpec.Kind.REPLICATE) {
                witness.refuse(
                        "gateway",
                        ("with a gateway witness, the system \"%s\" must release its addresses when it"
                                        + " loses the quorum")
                                .formatted(spec.name()),
                        "Write \"no_quorum_policy\": \"stop\" in that system.");
            }
        }
        // After an error, a system may be missing here.
        if (!file.problems().hasErrors()
                && systems.stream().allMatch(it -> WatchedAddresses.of(it).isEmpty())) {
            witness.refuse(
                    "gateway",
                    "a gateway witness needs a floating IP whose \"interface\" is not a loopback",
                    USE_A_STORE);
        }
    }

    private static boolean isOtherHost(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isAnyLocalAddress() && !address.isMulticastAddress();
    }

    private Stream<InetAddress> ownAddresses() {
        Stream<String> hosts = servers.stream().flatMap(it -> it.server().hosts().stream());
        Stream<String> data = systems.stream().flatMap(spec -> spec.data()).map(datum -> datum.id());
        return Stream.concat(hosts, data)
                .flatMap(it -> IpAddress.ofDatum(it).stream())
                .map(IpAddress::inetAddress);
    }
}
