package flip.membership.wire;

/**
 * Hash of 64 bits that is the same on every machine and in every version. It is FNV-1a with the last mixing step of
 * MurmurHash3, so every input bit affects every output bit. The hash tells views apart. It does not protect against
 * forgery; sealing does.
 */
final class StableHash {
    private static final long OFFSET = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private StableHash() {}

    static long of(byte[] bytes, int size) {
        long hash = OFFSET;
        for (int at = 0; at < size; at++) {
            hash = (hash ^ (bytes[at] & 0xff)) * PRIME;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return hash ^ (hash >>> 33);
    }
}
