package flip.agent.config.read;

import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.value.WrittenCluster.WrittenWitness;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Witness;
import java.net.InetAddress;
import java.util.Optional;

/** Reads {@code witness}. */
final class WitnessReader {
    private WitnessReader() {}

    static WrittenWitness read(JsonFields witness) {
        if (witness.has("program") == witness.has("gateway")) {
            return new WrittenWitness(Witness.NONE, witness.positions(), false, Optional.empty());
        }
        return witness.has("program") ? store(witness) : gateway(witness);
    }

    private static WrittenWitness store(JsonFields witness) {
        if (witness.has("accept_two_owners")) {
            witness.refuse(
                    "accept_two_owners", "\"accept_two_owners\" applies only to a \"gateway\" witness", "Remove it.");
        }
        Witness store = new Witness.Store(ProgramReader.read(witness, "program").words());
        return new WrittenWitness(store, witness.positions(), false, Optional.empty());
    }

    private static WrittenWitness gateway(JsonFields witness) {
        boolean accepts = witness.flag("accept_two_owners").orElse(false);
        Json value = witness.object().find("gateway").orElseThrow();
        String text = value.as(Json.TextNode.class).map(Json.TextNode::value).orElse("");
        Optional<IpAddress> address = IpAddress.parseVirtual(text).filter(it -> isOtherHost(it.inetAddress()));
        if (address.isPresent()) {
            return new WrittenWitness(
                    new Witness.Gateway(address.get().toString()), witness.positions(), accepts, Optional.empty());
        }
        String fault = text.isEmpty()
                ? "gateway must be a string of at least one character, not " + ProblemText.shown(value)
                : ProblemText.quoted(text) + " cannot be the address of a gateway";
        return new WrittenWitness(Witness.NONE, witness.positions(), accepts, Optional.of(fault));
    }

    private static boolean isOtherHost(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isAnyLocalAddress() && !address.isMulticastAddress();
    }
}
