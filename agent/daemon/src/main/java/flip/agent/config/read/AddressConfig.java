package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.address.AddressOptions;
import flip.agent.address.AnnounceOptions;
import flip.agent.address.Route;
import flip.agent.address.Rule;
import flip.agent.address.VirtualMac;
import flip.agent.config.json.CloseMatch;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.systems.catalog.AddressSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Check of a config for ip_up and ip_driver. */
public final class AddressConfig {
    private static final ConfigKeys CONFIG =
            new ConfigKeys("the config for ip_up and ip_driver", AddressSettings.KEYS, ImmutableSortedSet.of());

    private static final ConfigKeys ANNOUNCE = ConfigKeys.keys("announce", "per_second", "refresh", "to");

    /** Treatment of the keys that flip's own tools do not know. */
    enum OtherKeys {
        REFUSED,
        /** The script may be the user's own with the same name, as in nanopack/flip. */
        WARNED,
        /** A program of the user gets the config, too. Only a likely misspelling gets a warning. */
        ALLOWED
    }

    private AddressConfig() {}

    /** Checks one config. */
    static void check(Json.ObjectNode config, OtherKeys otherKeys, Problems problems) {
        JsonFields.of(
                        otherKeys == OtherKeys.REFUSED ? config : knownKeys(config, otherKeys, problems),
                        CONFIG,
                        problems)
                .ifPresent(AddressConfig::checkOptions);
        config.find("interface")
                .filter(name -> !AddressOptions.isInterfaceName(name.scalar().orElse("")))
                .ifPresent(name -> problems.error(
                        name.position(),
                        ProblemText.shown(name) + " cannot be the name of an interface",
                        "Write at most 15 characters, without spaces, quotes, backslashes, asterisks or"
                                + " slashes."));
        Optional<Json> routes = config.find("routes");
        if (routes.isPresent() && !(routes.get() instanceof Json.TextNode text && Route.isList(text.value()))) {
            problems.error(
                    routes.get().position(),
                    ProblemText.shown(routes.get()) + " is not a valid list of routes",
                    "Write them as for `ip route add`, in one string, with commas between them, such as"
                            + " \"default via 192.0.2.1 table 100\". Only via, dev, table, metric and onlink are"
                            + " supported.");
        }
    }

    /** Checks the keys that a system takes from {@code cluster.config}. */
    static void checkInherited(Json.ObjectNode shared, Json.ObjectNode own, OtherKeys otherKeys, Problems problems) {
        ImmutableList<Json.Member> read = shared.members().stream()
                .filter(it -> own.find(it.key()).isEmpty())
                .collect(ImmutableList.toImmutableList());
        check(new Json.ObjectNode(shared.position(), read), otherKeys, problems);
    }

    /** Returns the part of a config that flip reads. Warns of other keys. */
    private static Json.ObjectNode knownKeys(Json.ObjectNode config, OtherKeys otherKeys, Problems problems) {
        ImmutableList.Builder<Json.Member> known = ImmutableList.builder();
        for (Json.Member member : config.members()) {
            if (CONFIG.known().contains(member.key())) {
                known.add(member);
                continue;
            }
            if (CloseMatch.of(member.key(), CONFIG.known()).isPresent()) {
                problems.warning(
                        member.position(),
                        ProblemText.quoted(member.key()) + " has no effect on ip_up and ip_driver",
                        ProblemText.didYouMean(member.key(), CONFIG.known(), ""));
            } else if (otherKeys == OtherKeys.WARNED) {
                problems.warning(
                        member.position(),
                        ProblemText.quoted(member.key()) + " is passed on, but flip's own ip_up does not know it",
                        "Remove it, unless the script is your own.");
            }
        }
        return new Json.ObjectNode(config.position(), known.build());
    }

    private static void checkOptions(JsonFields config) {
        match(
                config,
                "rules",
                Rule::isList,
                "Write them as for `ip rule add`, with commas between them, such as \"from 192.0.2.0/24 table 100 priority 50\".");
        match(
                config,
                "label",
                AddressOptions::isLabel,
                "Write the interface, a colon and a name, such as \"eth0:web\", in 15 characters at most.");
        match(config, "scope", it -> AddressOptions.Scope.parse(it).isPresent(), "Write global, site, link or host.");
        match(
                config,
                "connections",
                Set.of("reset", "tickle", AddressOptions.KEEP_NAT)::contains,
                "Write reset, tickle or keep-nat.");
        match(
                config,
                "mac",
                it -> VirtualMac.parse(it).isPresent(),
                "Write a unicast MAC, such as \""
                        + VirtualMac.EXAMPLE
                        + "\". Its first byte must be even, and its bytes must not all be zero.");
        config.flag("noprefixroute");
        config.flag("source");
        config.section("announce", ANNOUNCE).ifPresent(AddressConfig::checkAnnounce);
    }

    private static void match(JsonFields config, String key, Predicate<String> isValid, String remedy) {
        Optional<String> text = config.text(key, remedy);
        if (text.isPresent() && !isValid.test(text.get())) {
            config.refuse(key, ProblemText.quoted(text.get()) + " is not a valid value for " + key, remedy);
        }
    }

    private static void checkAnnounce(JsonFields announce) {
        String remedy = "Write \"arp-cache\", an address, or an IPv4 network of /22 or smaller.";
        announce.integer("per_second", 1, AnnounceOptions.MAX_PER_SECOND);
        announce.duration("refresh", Duration.ofSeconds(1));
        for (Json item : announce.items("to", remedy)) {
            if (item.scalar().flatMap(AnnounceOptions.Target::parse).isEmpty()) {
                announce.problems()
                        .error(item.position(), "nothing can be announced to " + ProblemText.shown(item), remedy);
            }
        }
    }
}
