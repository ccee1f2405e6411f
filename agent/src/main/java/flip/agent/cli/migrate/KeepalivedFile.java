package flip.agent.cli.migrate;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Translates the VRRP part of keepalived.conf. Each sync group, and each other instance, becomes a
 * system.
 */
final class KeepalivedFile {
    /** What to do instead, by a pattern for the name of a line. The first that matches counts. */
    private static final ImmutableMap<String, String> ALTERNATIVES =
            ImmutableMap.<String, String>builder()
                    .put("authentication", "not needed: the \"key\" seals every packet")
                    .put(
                            "(virtual_)?router_id|(vrrp_)?version|native_ipv6|vrrp_strict|vrrp_skip.*|.*mcast.*|accept",
                            "not needed: flip does not speak VRRP")
                    .put(
                            "priority",
                            "the order of the servers counts; change \"priority\" of a server, or \"prefer\" of an address")
                    .put("smtp_.*|notification_email.*", "send mail from a \"change\" script")
                    .put(
                            "notify_(fault|stop)",
                            "on a server that is unfit, the script of notify_backup runs; `flip events --follow` tells the rest")
                    .put(
                            "(vrrp_)?garp_.*",
                            "flip announces for 3 s, and then every 10 s; see \"announce\"")
                    .put(
                            "virtual_server.*|lvs_.*",
                            "flip balances no load; keep that part in keepalived, or use ipvsadm")
                    .put(
                            "static_.*",
                            "this does not move; put it into the network configuration of each host")
                    .put(
                            "use_vmac|vmac_.*",
                            "to keep the virtual MAC, write \"mac\": \"00:00:5e:00:01:XX\" in the config of the group; XX is virtual_router_id in hexadecimal")
                    .put(
                            "(script_)?user|enable_script_security",
                            "programs run as the user of the agent, usually root; use setpriv in them")
                    .put(".*track_.*", "write a \"health\" check")
                    .put(
                            "include.*|[@$~].*",
                            "this is not expanded; write its result into the file, and import again")
                    .put(
                            ".*",
                            "it is left out; look for a counterpart in docs/reference/configuration.md")
                    .buildOrThrow();

    private KeepalivedFile() {}

    /**
     * Fills the translation. The file is that of the first server.
     *
     * @throws IllegalArgumentException when the text is no such configuration
     */
    static void translate(String text, Translation to) {
        Directive file = Directive.parse(text);
        List<Directive> instances = new ArrayList<>(file.all("vrrp_instance"));
        if (instances.isEmpty()) {
            throw new IllegalArgumentException(
                    "it has no vrrp_instance, so no address moves. For a virtual_server, keep keepalived: flip balances no load");
        }
        servers(instances, to);
        long advert =
                instances.stream()
                        .mapToLong(it -> Translation.millis(it.get("advert_int").orElse("1")))
                        .min()
                        .orElseThrow();
        to.put("gossip_interval", advert);
        to.put("ping_timeout", advert + Math.max(150, advert / 2));
        for (Directive group : file.all("vrrp_sync_group")) {
            List<String> names =
                    group.items("group").stream().flatMap(it -> it.words().stream()).toList();
            List<Directive> members =
                    instances.stream().filter(it -> names.contains(it.value())).toList();
            instances.removeAll(members);
            new VrrpSystem(
                            file,
                            to,
                            ImmutableList.<Directive>builder().add(group).addAll(members).build())
                    .translate();
        }
        instances.forEach(it -> new VrrpSystem(file, to, List.of(it)).translate());
        file.all("global_defs"); // So its lines are named one by one.
        Multimaps.index(file.unread().toList(), Directive::name)
                .asMap()
                .forEach(
                        (name, lines) ->
                                to.note(
                                        name
                                                + lines.stream()
                                                        .map(it -> "" + it.line())
                                                        .collect(
                                                                Collectors.joining(
                                                                        ", ", " (line ", ")")),
                                        instead(name)));
    }

    private static void servers(List<Directive> instances, Translation to) {
        Set<String> found = new LinkedHashSet<>();
        instances.forEach(it -> it.get("unicast_src_ip").ifPresent(found::add));
        boolean isKnown = !found.isEmpty();
        instances.forEach(it -> it.items("unicast_peer").forEach(peer -> found.add(peer.name())));
        if (to.servers().isEmpty()
                && isKnown
                && instances.stream().map(it -> it.get("unicast_src_ip")).distinct().count() == 1) {
            found.forEach(ip -> to.servers().put("router" + (to.servers().size() + 1), ip));
        }
        if (to.servers().size() < 2) {
            throw new IllegalArgumentException(
                    "it does not name the routers: add them, first the one with this file, as in lb1=10.0.0.1 lb2=10.0.0.2 --arbiter arbiter=10.0.0.3");
        }
    }

    private static String instead(String name) {
        return Maps.filterKeys(ALTERNATIVES, name::matches).values().iterator().next();
    }
}
