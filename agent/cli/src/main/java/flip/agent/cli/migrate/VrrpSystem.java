package flip.agent.cli.migrate;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Joins the routers' versions of one group into a system. Where flip has one value, the preferred router decides. */
final class VrrpSystem {
    private final List<VrrpGroup> routers;
    private final VrrpGroup preferred;
    private final String name;
    private final Translation to;

    /**
     * Prepares a system.
     *
     * @param routers the preferred one first
     */
    VrrpSystem(List<VrrpGroup> routers, Translation to) {
        this.routers = routers;
        this.preferred = routers.get(0);
        this.name = to.unusedSystemName(preferred.name());
        this.to = to;
    }

    /**
     * Adds the system to the translation.
     *
     * @param runsScripts whether the file runs any command of the user, in this group or in another one
     */
    void translate(boolean runsScripts) {
        Map<String, Map<String, Object>> data = preferred.addresses().configs();
        if (runsScripts) {
            data.forEach(VrrpSystem::keepPrefix);
        }
        boolean notifies = routers.stream().anyMatch(it -> !it.calls().isEmpty());
        if (data.isEmpty() && !notifies) {
            to.note(
                    Rank.INFO,
                    name,
                    "it has neither an address nor a notify script, and is left out; add one, and import again");
            return;
        }
        Map<String, Object> system = to.system(name);
        if (data.isEmpty()) {
            system.keySet().removeAll(Set.of("driver", "kernel_lease"));
            // A system needs a step. This one does nothing, and so needs no guard time.
            system.put("alive", "/bin/true");
            system.put("down", "/bin/true");
            data.put(name, new LinkedHashMap<>());
        }
        Map<String, Object> group = new LinkedHashMap<>();
        if (notifies) {
            system.put("notify", to.scriptName());
            // The key goes into the group's config, because an address outside of the group may be on the standby.
            group.put("config", Map.of("notify", name));
            to.notifyScript().add(name, routers);
        }
        List<String> order = routers.stream().map(VrrpGroup::router).toList();
        to.restrict(name, order);
        preferred.addresses().mainInterface().ifPresent(it -> system.put("config", Map.of("interface", it)));
        group.put("prefer", order);
        group.put("group", data.entrySet().stream().map(VrrpSystem::datum).toList());
        system.put("data", List.of(group));
        if (!preferred.failback().equals("auto")) {
            system.put("failback", preferred.failback());
        }
        List<String> servers = List.copyOf(to.servers().keySet());
        List<Map<String, Object>> health = MergedChecks.of(routers.stream()
                .sorted(Comparator.comparingInt(it -> servers.indexOf(it.router())))
                .toList());
        if (!health.isEmpty()) {
            system.put("health", health);
            system.put("when_all_fail", "release");
        }
        routers.forEach(this::addDifferences);
    }

    /**
     * A script may search the output of {@code ip address} for ADDRESS/24 or "secondary", and test the service only
     * where it finds that. If flip held the address as /32, such a check would always pass. An IPv6 address does not
     * keep its prefix, because a router would then announce the address's short lifetime for the whole subnet.
     */
    private static void keepPrefix(String address, Map<String, Object> config) {
        if (!address.contains(":") && address.contains("/") && !address.endsWith("/32")) {
            config.put("source", true);
        }
    }

    private static Object datum(Map.Entry<String, Map<String, Object>> datum) {
        return datum.getValue().isEmpty()
                ? datum.getKey()
                : ImmutableMap.of("id", datum.getKey(), "config", datum.getValue());
    }

    private void addDifferences(VrrpGroup other) {
        if (other.hasWeights() && other.calls().stream().anyMatch(NotifyScript.Call::takesPriority)) {
            to.note(
                    Rank.INFO,
                    name,
                    "the last argument of notify is the priority without weights; check whether your script reads it");
        }
        Optional<String> device = other.addresses().mainInterface();
        if (!device.equals(preferred.addresses().mainInterface())) {
            device.ifPresent(it -> to.override(other.router(), name, Map.of("interface", it)));
        }
        if (!other.addresses().configs().equals(preferred.addresses().configs())) {
            noteDifference(
                    Rank.ACTION,
                    other,
                    "addresses or routes, " + other.addresses().configs(),
                    "data");
        }
        // The last router has nobody to preempt, unless weights reorder them.
        boolean canPreempt = other.hasWeights() || !other.equals(Iterables.getLast(routers));
        if (canPreempt && !other.failback().equals(preferred.failback())) {
            noteDifference(Rank.INFO, other, "rules for preemption", "failback");
        }
    }

    private void noteDifference(Rank rank, VrrpGroup other, String what, String key) {
        to.note(
                rank,
                name,
                "%s has different %s. All servers get those of %s; check \"%s\""
                        .formatted(other.router(), what, preferred.router(), key));
    }
}
