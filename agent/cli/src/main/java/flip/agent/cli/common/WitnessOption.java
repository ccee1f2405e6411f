package flip.agent.cli.common;

import com.google.common.collect.ImmutableList;
import com.google.gson.JsonObject;
import flip.agent.config.guarantees.Guarantees;
import flip.membership.protocol.Witness;
import java.util.List;

/** The value of {@code --witness}, for the commands that write a configuration. */
public final class WitnessOption {
    public static final String CHOICES = "ssh, s3, dir, or gateway=IP";

    /** The help of the option. */
    public static final String DESCRIPTION = "The tiebreaker for a pair of servers: " + CHOICES
            + ". Use the gateway only if you have no third host, because it allows a split brain (two servers with one address).";

    /** The owner asks for the casting vote after half of this time. An answer within half a second keeps its lease. */
    public static final long STORE_PING_TIMEOUT_MILLIS = 1500;

    /** The witness of {@code --witness ssh}. */
    public static final Witness SSH = new Witness.Store(ImmutableList.of("witness_ssh"));

    private static final String GATEWAY = "gateway=";

    private WitnessOption() {}

    /**
     * Reads the value. The reader of the configuration checks the address of a gateway.
     *
     * @throws CliException if the value is none of the choices
     */
    public static Witness parse(String value) throws CliException {
        if (List.of("s3", "ssh", "dir").contains(value)) {
            return new Witness.Store(ImmutableList.of("witness_" + value));
        }
        if (value.startsWith(GATEWAY) && !value.equals(GATEWAY)) {
            return new Witness.Gateway(value.substring(GATEWAY.length()));
        }
        throw new CliException(
                ExitCode.USAGE,
                value.startsWith("gateway")
                        ? "name the address of the gateway, as in gateway=10.0.0.254"
                        : "\"" + value + "\" is not a kind of witness: write " + CHOICES);
    }

    /** The value of the key {@code witness}. It is empty for {@link Witness#NONE}. */
    public static JsonObject toJson(Witness witness) {
        JsonObject json = new JsonObject();
        if (witness instanceof Witness.Store store) {
            json.addProperty("program", String.join(" ", store.program()));
        } else if (witness instanceof Witness.Gateway gateway) {
            json.addProperty("gateway", gateway.address());
            json.addProperty("accept_two_owners", true);
        }
        return json;
    }

    /** What the operator must do or know with this witness, as a sentence; empty for {@link Witness#NONE}. */
    public static String advice(Witness witness) {
        if (witness.equals(SSH)) {
            return "Both servers need the files that `flip witness USER@HOST` writes to /etc/flip (docs/guides/witness.md).";
        }
        if (witness instanceof Witness.Store store) {
            return ("Both servers need /etc/flip/%s.conf, which says where the storage witness is"
                            + " (docs/guides/witness.md).")
                    .formatted(store.program().get(0));
        }
        return witness instanceof Witness.Gateway ? Guarantees.GATEWAY_PROMISE : "";
    }
}
