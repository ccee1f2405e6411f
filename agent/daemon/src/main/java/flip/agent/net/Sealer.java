package flip.agent.net;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Seals payloads with the first key of a ring.
 *
 * <p>No nonce is ever used twice with one key, even across restarts, and nothing is stored for that. Each sealer draws
 * a salt of 16 bytes, and derives its own key with it. The nonce under that key begins with a counter. Two sealers
 * share a key only if their 128 random bits are equal.
 *
 * <p>A virtual machine that is copied, or reset to an earlier running state, goes on with the same salt and counter. So
 * the rest of the nonce is a keyed hash of the payload, like the synthetic IV of RFC 5297. Two different payloads with
 * one counter share a nonce with a chance of 2^-40. Equal ones give equal packets, which reveals nothing.
 *
 * <p>The key of that hash never leaves this process. A holder of the shared key could otherwise predict the nonce, and
 * so choose the bytes that this server sends to another program.
 *
 * <p>Only for the thread of the event loop, because the cipher is reused for each payload.
 */
public final class Sealer {
    /** Bytes that sealing adds to a payload. */
    public static final int OVERHEAD_BYTES = Envelope.OVERHEAD_BYTES;

    /** Longest sealed datagram. It passes an IPv6 path of minimal MTU without fragments. */
    public static final int MAX_DATAGRAM_BYTES = 1200;

    /** Longest payload that travels as one datagram. */
    public static final int MAX_DATAGRAM_PAYLOAD_BYTES = MAX_DATAGRAM_BYTES - OVERHEAD_BYTES;

    /** Longest sealed frame, which travels over TCP. */
    public static final int MAX_FRAME_BYTES = 1 << 20;

    /** Longest payload. */
    public static final int MAX_PAYLOAD_BYTES = MAX_FRAME_BYTES - OVERHEAD_BYTES;

    /** Bits of the nonce that the hash gives. The counter has the other 24. */
    private static final int HASH_BITS = 40;

    private static final int PACKETS_PER_SALT = 1 << (Long.SIZE - HASH_BITS);

    private final Cipher cipher = Envelope.cipher();
    private final KeyRing.Key key;
    private final int packetsPerSalt;
    private final byte[] header = new byte[Envelope.HEADER_BYTES];
    private final byte[] nonce = new byte[Envelope.NONCE_BYTES];
    private final HashFunction hash;
    private SecretKey subKey;
    private long counter;

    public Sealer(KeyRing keys, SecureRandom random) {
        this(keys, drawSalt(random), random);
    }

    /** For tests that must know the salt. */
    Sealer(KeyRing keys, byte[] salt, Random random) {
        this(keys, salt, random, PACKETS_PER_SALT);
    }

    Sealer(KeyRing keys, byte[] salt, Random random, int packetsPerSalt) {
        this.key = keys.sealing();
        this.packetsPerSalt = packetsPerSalt;
        this.hash = Hashing.sipHash24(random.nextLong(), random.nextLong());
        use(salt);
    }

    private void use(byte[] salt) {
        counter = 0;
        subKey = key.subKey(salt);
        header[Envelope.VERSION_AT] = Envelope.VERSION;
        header[Envelope.FINGERPRINT_AT] = key.fingerprint();
        System.arraycopy(salt, 0, header, Envelope.SALT_AT, Envelope.SALT_BYTES);
    }

    /** Returns a new array with the sealed payload. */
    public byte[] seal(byte[] payload) {
        byte[] sealed = new byte[payload.length + OVERHEAD_BYTES];
        seal(payload, sealed);
        return sealed;
    }

    /** Seals into the beginning of a long enough array, and returns the sealed length. */
    int seal(byte[] payload, byte[] into) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    "a payload has at most " + MAX_PAYLOAD_BYTES + " bytes, not " + payload.length);
        }
        if (counter == packetsPerSalt) {
            use(drawSalt(new SecureRandom()));
        }
        long hashed = hash.newHasher().putLong(counter).putBytes(payload).hash().asLong();
        long unique = (counter++ << HASH_BITS) | (hashed >>> (Long.SIZE - HASH_BITS));
        ByteBuffer.wrap(header).putLong(Envelope.COUNTER_AT, unique);
        ByteBuffer.wrap(nonce).putLong(Envelope.COUNTER_IN_NONCE_AT, unique);
        System.arraycopy(header, 0, into, 0, header.length);
        try {
            cipher.init(Cipher.ENCRYPT_MODE, subKey, new GCMParameterSpec(Envelope.TAG_BYTES * 8, nonce));
            cipher.updateAAD(header);
            return header.length + cipher.doFinal(payload, 0, payload.length, into, header.length);
        } catch (GeneralSecurityException e) {
            throw new AssertionError("sealing " + payload.length + " bytes under a fresh nonce", e);
        }
    }

    private static byte[] drawSalt(SecureRandom random) {
        byte[] drawn = new byte[Envelope.SALT_BYTES];
        random.nextBytes(drawn);
        ByteBuffer all = ByteBuffer.allocate(Envelope.SALT_BYTES + 2 * Long.BYTES);
        all.put(drawn).putLong(System.currentTimeMillis()).putLong(System.nanoTime());
        return Arrays.copyOf(Hashing.sha256().hashBytes(all.array()).asBytes(), drawn.length);
    }
}
