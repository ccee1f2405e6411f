package flip.agent.kernel;

import java.net.InetAddress;

/**
 * An address on an interface, whatever its prefix.
 *
 * @param index the kernel's index of the interface
 */
public record AddressKey(int index, InetAddress address) {
    // Written out, because the first call of a record's own methods takes some 30 ms.
    @Override
    public boolean equals(Object other) {
        return other instanceof AddressKey that && index == that.index && address.equals(that.address);
    }

    @Override
    public int hashCode() {
        return 31 * address.hashCode() + index;
    }
}
