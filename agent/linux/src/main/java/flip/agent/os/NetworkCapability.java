package flip.agent.os;

import java.util.List;
import java.util.stream.Stream;

/** The privileges that addresses need, with their numbers from linux/capability.h. */
public enum NetworkCapability {
    CAP_NET_ADMIN(12, "change addresses"),
    CAP_NET_RAW(13, "announce addresses");

    private final int bit;
    private final String purpose;

    NetworkCapability(int bit, String purpose) {
        this.bit = bit;
        this.purpose = purpose;
    }

    /** Returns what it allows, as words that follow "cannot". */
    public String purpose() {
        return purpose;
    }

    /** Returns those that the programs of this process lack. Empty on other systems than Linux. */
    public static List<NetworkCapability> missing() {
        return missing(ProcFs.ownStatus("CapEff"), ProcFs.ownStatus("CapBnd"));
    }

    static List<NetworkCapability> missing(String effectiveHex, String boundingHex) {
        if (effectiveHex.isEmpty() || boundingHex.isEmpty()) {
            return List.of();
        }
        long effective = Long.parseUnsignedLong(effectiveHex, 16);
        // The scripts of an agent without any privilege may get theirs from sudo.
        long available = effective == 0 ? Long.parseUnsignedLong(boundingHex, 16) : effective;
        return Stream.of(values()).filter(it -> (available >> it.bit & 1) == 0).toList();
    }
}
