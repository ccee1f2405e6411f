package flip.agent.helper.net;

import flip.agent.kernel.Kernel;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps this host from using the addresses on {@code lo} in ARP, for as long as one lingers there. By default, Linux
 * answers for all its addresses on every interface, and asks with the source address of the packet that is waiting. See
 * {@code arp_ignore} and {@code arp_announce} in the kernel's Documentation/networking/ip-sysctl.rst. Not thread-safe.
 */
public final class StrictArp {
    private static final Map<String, Integer> MINIMUMS = Map.of("arp_ignore", 1, "arp_announce", 2);

    /** The names of the settings. */
    public static final Set<String> SETTINGS = MINIMUMS.keySet();

    private final InterfaceSettings all;
    private final Map<String, Integer> formerValues = new HashMap<>();

    public StrictArp(Kernel kernel) {
        all = new InterfaceSettings(kernel, "ipv4", "all");
    }

    /** Returns the present values of the settings that {@link #enable} would raise, by their names. */
    public Map<String, Integer> tooLow() throws IOException {
        Map<String, Integer> low = new HashMap<>();
        for (Map.Entry<String, Integer> minimum : MINIMUMS.entrySet()) {
            int present = all.get(minimum.getKey());
            if (present < minimum.getValue()) {
                low.put(minimum.getKey(), present);
            }
        }
        return low;
    }

    /** Raises both settings for all interfaces, because replies to old connections may leave through any of them. */
    public void enable() throws IOException {
        formerValues.putAll(tooLow());
        for (Map.Entry<String, Integer> minimum : MINIMUMS.entrySet()) {
            all.raise(minimum.getKey(), minimum.getValue());
        }
    }

    /** Takes over the values that another process has raised, so that {@link #restore} puts them back. */
    public void adopt(Map<String, Integer> former) {
        formerValues.putAll(former);
    }

    /** Puts back the values that {@link #enable} has raised. */
    public void restore() throws IOException {
        for (Map.Entry<String, Integer> former : formerValues.entrySet()) {
            all.set(former.getKey(), former.getValue());
        }
        keep();
    }

    /** Leaves the settings raised for good, because something else has come to rely on them. */
    public void keep() {
        formerValues.clear();
    }
}
