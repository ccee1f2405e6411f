package flip.agent.cli.migrate;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import flip.agent.config.address.Route;
import flip.agent.config.address.Rule;
import flip.agent.os.ShellQuoting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates one instance of keepalived, or a sync group followed by its instances, into a system.
 */
final class VrrpSystem {
    private static final ImmutableMap<String, String> ADDRESS_OPTIONS =
            ImmutableMap.of("dev", "interface", "label", "label", "scope", "scope");
    private static final Pattern PROCESS =
            Pattern.compile("(?:\\S*/)?(?:killall -0|pidof|pgrep -x) ([\\w.-]+)");
    private static final Pattern PORT = Pattern.compile("</dev/tcp/([\\w.]+)/(\\d+)");

    /** Config of each address. */
    private final Map<String, Map<String, Object>> addresses = new LinkedHashMap<>();

    private final Set<Map<String, Object>> health = new LinkedHashSet<>();
    private final Directive file;
    private final Translation to;
    private final List<Directive> blocks;

    VrrpSystem(Directive file, Translation to, List<Directive> blocks) {
        this.file = file;
        this.to = to;
        this.blocks = blocks;
    }

    void translate() {
        Map<String, Object> system = to.system(blocks.get(0).value());
        boolean master = false;
        for (Directive block : blocks) {
            master |= block.get("state").equals(Optional.of("MASTER"));
            block.items("virtual_ipaddress").forEach(line -> address(line, block));
            block.items("virtual_ipaddress_excluded").forEach(line -> address(line, block));
            block.items("virtual_routes")
                    .forEach(line -> route(line, block, "routes", Route::isList));
            block.items("virtual_rules").forEach(line -> route(line, block, "rules", Rule::isList));
            block.items("track_interface")
                    .forEach(
                            line ->
                                    check(
                                            line,
                                            line.after("weight"),
                                            ImmutableMap.of(
                                                    "interface",
                                                    line.name(),
                                                    "interval",
                                                    100,
                                                    "fall",
                                                    2)));
            block.items("track_script").forEach(this::script);
            block.get("preempt_delay")
                    .ifPresent(it -> system.put("failback", Translation.millis(it)));
            block.all("nopreempt").forEach(it -> system.put("failback", "manual"));
        }
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException(blocks.get(0) + " has no virtual_ipaddress");
        }
        String preferred = List.copyOf(to.servers().keySet()).get(master ? 0 : 1);
        if (!master) {
            to.note(
                    blocks.get(0).value(),
                    "it is not MASTER in this file, so "
                            + preferred
                            + " is preferred; change \"prefer\" if that is wrong");
        }
        system.put(
                "data",
                List.of(
                        ImmutableMap.of(
                                "prefer",
                                preferred,
                                "group",
                                addresses.entrySet().stream()
                                        .map(
                                                it ->
                                                        ImmutableMap.of(
                                                                "id",
                                                                it.getKey(),
                                                                "config",
                                                                it.getValue()))
                                        .toList())));
        if (!health.isEmpty()) {
            system.put("health", health);
            to.note(
                    "FAULT state",
                    "when all servers fail their checks, the addresses stay; write \"when_all_fail\": \"release\" to drop them");
        }
        change(system);
    }

    private void address(Directive line, Directive instance) {
        Map<String, Object> config =
                addresses.computeIfAbsent(line.name(), it -> new LinkedHashMap<>());
        instance.get("interface").ifPresent(it -> config.put("interface", it));
        List<String> rest = new ArrayList<>(line.words().subList(1, line.words().size()));
        ADDRESS_OPTIONS.forEach(
                (word, key) ->
                        line.after(word)
                                .ifPresent(
                                        value -> {
                                            config.put(key, value);
                                            rest.removeAll(List.of(word, value));
                                        }));
        if (rest.remove("noprefixroute")) {
            config.put("noprefixroute", true);
        }
        if (!rest.isEmpty()) {
            to.note(
                    line.toString(),
                    "\""
                            + String.join(" ", rest)
                            + "\" is left out; if you need it, write your own \"alive\" script");
        }
    }

    /** A route or rule comes with the first IPv4 address of its interface. */
    private void route(Directive line, Directive instance, String key, Predicate<String> known) {
        String device = line.after("dev").or(() -> instance.get("interface")).orElse("");
        String text =
                String.join(" ", line.words())
                        .replace(" dev " + device, "")
                        .replace(" gw ", " via ");
        Optional<Map<String, Object>> config =
                Maps.filterKeys(addresses, it -> !it.contains(":")).values().stream()
                        .filter(it -> device.equals(it.get("interface")))
                        .findFirst();
        if (config.isPresent() && known.test(text)) {
            config.get().merge(key, text, (before, next) -> before + ", " + next);
        } else {
            to.note(
                    line.toString(),
                    "\"" + key + "\" cannot say this; add it in a \"change\" script");
        }
    }

    private void script(Directive line) {
        Directive script =
                file.all("vrrp_script").stream()
                        .filter(it -> it.value().equals(line.name()))
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalArgumentException(line + " is no vrrp_script"));
        String command =
                script.get("script")
                        .orElseThrow(() -> new IllegalArgumentException(script + " has no script"));
        Matcher process = PROCESS.matcher(command);
        Matcher port = PORT.matcher(command);
        Map<String, Object> check = new LinkedHashMap<>();
        if (process.matches()) {
            check.put("process", process.group(1));
        } else if (port.matches()) {
            check.put("tcp", port.group(1) + ":" + port.group(2));
        } else {
            check.put("command", shell(command));
        }
        long interval = Translation.millis(script.get("interval").orElse("1"));
        long timeout = script.get("timeout").map(Translation::millis).orElse(interval);
        if (timeout > interval) {
            to.note(
                    script.toString(),
                    "its interval is now as long as its timeout; shorten both if you can");
        }
        check.put("interval", Math.max(interval, timeout));
        check.put("timeout", timeout);
        for (String key : List.of("rise", "fall")) {
            check.put(key, Translation.number(key + " of " + script, script.get(key).orElse("1")));
        }
        Optional<String> usual = script.get("weight");
        check(line, line.after("weight").or(() -> usual), check);
    }

    private void check(Directive line, Optional<String> weight, Map<String, Object> keys) {
        Map<String, Object> check = new LinkedHashMap<>(keys);
        if (!weight.orElse("0").equals("0")) {
            check.put("then", "avoid");
            to.note(
                    "weight",
                    "flip adds no weights; any such check that fails puts its server behind the others");
        }
        if (line.words().contains("reverse")) {
            to.note(line.toString(), "no check can be reversed; write a \"command\" for it");
        } else {
            health.add(check);
        }
    }

    /** Joins the notify scripts. They run once for all addresses. */
    private void change(Map<String, Object> system) {
        String master = notified("MASTER");
        String backup = notified("BACKUP");
        if (!(master + backup).isEmpty()) {
            String first = addresses.keySet().iterator().next();
            system.put(
                    "change",
                    shell(
                            "[ \"$FLIP_DATUM\" = "
                                    + ShellQuoting.quoted(first)
                                    + " ] || exit 0; case $FLIP_OWNER in \"$FLIP_SERVER\") "
                                    + master
                                    + ";; *) "
                                    + backup
                                    + ";; esac"));
            to.note(
                    "notify scripts",
                    "they run after a quorum agreed, so not on a server that is cut off or stopped; start a service that must run once with \"run\"");
        }
    }

    private String notified(String state) {
        List<String> commands = new ArrayList<>();
        for (Directive block : blocks) {
            String kind = block.name().equals("vrrp_instance") ? " INSTANCE " : " GROUP ";
            block.get("notify_" + Ascii.toLowerCase(state)).ifPresent(commands::add);
            block.get("notify")
                    .ifPresent(
                            it ->
                                    commands.add(
                                            it
                                                    + kind
                                                    + ShellQuoting.quoted(block.value())
                                                    + " "
                                                    + state
                                                    + " 0"));
        }
        return String.join("; ", commands);
    }

    private List<String> shell(String command) {
        to.note(
                "scripts",
                "they run as root in the sandbox of flip.service; if they need more, see /usr/share/flip/own-scripts.conf");
        return List.of("/bin/sh", "-c", command);
    }
}
