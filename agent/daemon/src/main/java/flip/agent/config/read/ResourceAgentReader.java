package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.agent.address.AddressOptions;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.Located;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.SecretMask;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.WatchedAddresses;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.ResourceAgent;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the steps of a system: a driver, {@code alive} and {@code down}, and a job. */
final class ResourceAgentReader {
    private static final String DRIVER = "driver";
    private static final String KERNEL_LEASE = "kernel_lease";

    private final JsonFields fields;

    ResourceAgentReader(JsonFields fields) {
        this.fields = fields;
    }

    boolean isDriver() {
        return fields.has(DRIVER);
    }

    boolean hasJob() {
        return fields.has("run") || fields.has("unit");
    }

    boolean hasScripts() {
        return fields.has("alive") || fields.has("down");
    }

    /** Keys of a config that can change while its datum is held. They only concern the watch and the next takeover. */
    Set<String> changeableKeys(Json.ObjectNode config) {
        if (!holdsAddresses(fields.object())) {
            return ImmutableSet.of();
        }
        // A driver releases an address by the config with which it has acquired it.
        boolean keepsNat = config.find("connections")
                .flatMap(Json::scalar)
                .filter(AddressOptions.KEEP_NAT::equals)
                .isPresent();
        return keepsNat ? ImmutableSet.of("announce") : ImmutableSet.of("announce", "connections");
    }

    /** Adds the default of {@code kernel_lease} to the merged config of a datum. A loopback can have none. */
    Json.ObjectNode withDefaults(Json.ObjectNode config) {
        boolean written = fields.has(KERNEL_LEASE) || config.find(KERNEL_LEASE).isPresent();
        boolean loopback = config.find("interface")
                .flatMap(Json::scalar)
                .filter(WatchedAddresses::isLoopback)
                .isPresent();
        if (!isDriver() || !holdsAddresses(fields.object()) || written || loopback) {
            return config;
        }
        SourcePosition position = config.position();
        Json.Member lease = new Json.Member(KERNEL_LEASE, position, new Json.BooleanNode(position, true));
        return CanonicalJson.merged(new Json.ObjectNode(position, ImmutableList.of(lease)), config);
    }

    /** Reads the steps. Without a driver or a job, the scripts are required. */
    ImmutableList<ResourceAgent> read() {
        ImmutableList.Builder<ResourceAgent> steps = ImmutableList.builder();
        if (isDriver()) {
            steps.add(driver());
        }
        if (hasScripts() || !(isDriver() || hasJob())) {
            steps.add(new ResourceAgent.Scripts(script("alive", "acquires"), script("down", "releases")));
        }
        if (hasJob()) {
            steps.add(new ResourceAgent.Driver(ResourceAgent.JOBS));
        }
        return steps.build();
    }

    private ResourceAgent driver() {
        return new ResourceAgent.Driver(name(DRIVER, "Write the name of a driver, such as \"ip_driver\"."));
    }

    /** Entries that a driver gets in the config of each datum, beside those in the file. */
    Json.ObjectNode config() {
        boolean leased = fields.flag(KERNEL_LEASE).orElse(false);
        if (leased && !isDriver()) {
            fields.refuse(
                    KERNEL_LEASE,
                    "\"kernel_lease\" needs a \"driver\"",
                    "Remove it, or write \"driver\": \"ip_driver\" in place of \"alive\" and" + " \"down\".");
        }
        return new Json.ObjectNode(
                fields.object().position(),
                fields.object().members().stream()
                        .filter(member -> leased && member.key().equals(KERNEL_LEASE))
                        .collect(ImmutableList.toImmutableList()));
    }

    private String script(String key, String verb) {
        String alternative = isDriver() || hasJob()
                ? "\"/bin/true\" if there is nothing to do."
                : "a \"driver\", \"unit\" or \"run\" in place of \"alive\" and \"down\".";
        fields.require(key, "Write the name of the script that " + verb + " an address, or " + alternative);
        String name = name(key, "Write the name of a script.");
        if (isDriver() && AddressTools.contains(name)) {
            fields.refuse(
                    key,
                    name + " cannot be used together with a driver, which holds the address itself",
                    "Remove \"alive\" and \"down\", or name scripts of your own there.");
        }
        return name;
    }

    private String name(String key, String remedy) {
        String name = fields.text(key, remedy).orElse("");
        if (!ProgramReader.isScript(name)) {
            fields.refuse(
                    key,
                    key + " must be the name of a script or an absolute path, not "
                            + ProblemText.quoted(SecretMask.inProgram(name)),
                    "A name is looked up in scripts_dir, with and without .sh.");
            return ""; // The name could be that of the driver of jobs, which would be taken for another step.
        }
        return name;
    }

    /** Finds the names of the driver and the scripts of a system. */
    static List<Located<String>> names(Json.ObjectNode system) {
        return Stream.of(DRIVER, "alive", "down")
                .flatMap(key -> system.find(key).stream())
                .flatMap(value -> value.scalar().map(name -> new Located<>(name, value.position())).stream())
                .toList();
    }

    /** Returns whether {@code ip_up} or {@code ip_driver} holds the data of a system. */
    static boolean holdsAddresses(Json.ObjectNode system) {
        return system.find(DRIVER)
                .or(() -> system.find("alive"))
                .flatMap(Json::scalar)
                .filter(AddressTools::acquires)
                .isPresent();
    }
}
