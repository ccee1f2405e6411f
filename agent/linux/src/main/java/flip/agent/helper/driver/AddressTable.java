package flip.agent.helper.driver;

import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The addresses that count as held, by datum and by place. No two data share a place. */
final class AddressTable {
    private final Map<AddressKey, VirtualAddress> byKey = new LinkedHashMap<>();
    private final Map<String, Map<String, VirtualAddress>> bySystem = new TreeMap<>();

    /** Adds an address. Its place must be free, or be the one that its datum has already. */
    void put(VirtualAddress address) {
        byKey.put(address.key(), address);
        bySystem.computeIfAbsent(address.system(), _ -> new LinkedHashMap<>()).put(address.datum(), address);
    }

    void remove(AddressKey key) {
        VirtualAddress address = byKey.remove(key);
        if (address == null) {
            return;
        }
        Map<String, VirtualAddress> data = data(address.system());
        data.remove(address.datum());
        if (data.isEmpty()) {
            bySystem.remove(address.system());
        }
    }

    Optional<VirtualAddress> get(AddressKey key) {
        return Optional.ofNullable(byKey.get(key));
    }

    Optional<VirtualAddress> get(String system, String datum) {
        return Optional.ofNullable(data(system).get(datum));
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    Set<AddressKey> keys() {
        return byKey.keySet();
    }

    /** Returns the systems of which something is held. */
    Set<String> systems() {
        return bySystem.keySet();
    }

    List<VirtualAddress> all() {
        return new ArrayList<>(byKey.values());
    }

    Collection<VirtualAddress> of(String system) {
        return data(system).values();
    }

    private Map<String, VirtualAddress> data(String system) {
        return bySystem.getOrDefault(system, Map.of());
    }
}
