package flip.agent.net;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Opens packets that a {@link Sealer} has sealed with a key of our ring, and refuses all others.
 *
 * <p>A repeated datagram is opened again. Only the core can tell, by the sequence number inside, that it is old.
 *
 * <p>Only for one thread, because the cipher is reused for each datagram.
 */
public final class Opener {
    /**
     * Most keys of senders that are kept: more than a large cluster has processes. A forgotten key is derived again.
     */
    static final int MAX_SUB_KEYS = 256;

    private KeyRing keys;
    private final Cipher cipher = Envelope.cipher();

    /** Keys of the sending processes, by the first bytes of their packets, salt included. */
    final Map<ByteBuffer, SecretKey> subKeys = new LinkedHashMap<>(16, 0.75f, true);

    public Opener(KeyRing keys) {
        this.keys = keys;
    }

    /** Takes another ring. What was derived from a removed key must not open anything more. */
    void use(KeyRing others) {
        keys = others;
        subKeys.clear();
    }

    /** Opens the whole array. A packet longer than {@code limitBytes} is refused without a look inside. */
    public OpenResult open(byte[] sealed, int limitBytes) {
        if (sealed.length > limitBytes) {
            return refused(NetworkEvent.REFUSED_TOO_LONG);
        }
        if (sealed.length < Envelope.OVERHEAD_BYTES) {
            return refused(NetworkEvent.REFUSED_TOO_SHORT);
        }
        if (sealed[Envelope.VERSION_AT] != Envelope.VERSION) {
            return refused(NetworkEvent.REFUSED_UNKNOWN_VERSION);
        }
        boolean known = false;
        for (KeyRing.Key key : keys.opening()) {
            if (key.fingerprint() == sealed[Envelope.FINGERPRINT_AT]) {
                known = true;
                Optional<byte[]> payload = open(sealed, key);
                if (payload.isPresent()) {
                    return new OpenResult.Payload(payload.get());
                }
            }
        }
        return refused(known ? NetworkEvent.REFUSED_NOT_AUTHENTIC : NetworkEvent.REFUSED_UNKNOWN_KEY);
    }

    /** Tells quickly whether a key of the ring may open a packet. One in 256 other keys passes, too. */
    boolean mayOpen(byte[] sealed) {
        return sealed.length >= Envelope.OVERHEAD_BYTES
                && sealed[Envelope.VERSION_AT] == Envelope.VERSION
                && keys.opening().stream().anyMatch(key -> key.fingerprint() == sealed[Envelope.FINGERPRINT_AT]);
    }

    /** Tells whether a packet has the salt of an earlier valid one, and so needs no new key. */
    boolean hasKnownSalt(byte[] sealed) {
        return subKeys.containsKey(sender(sealed));
    }

    private static ByteBuffer sender(byte[] sealed) {
        return ByteBuffer.wrap(Arrays.copyOf(sealed, Envelope.COUNTER_AT));
    }

    private Optional<byte[]> open(byte[] sealed, KeyRing.Key key) {
        ByteBuffer sender = sender(sealed);
        SecretKey remembered = subKeys.get(sender);
        SecretKey subKey = remembered == null ? key.subKey(salt(sealed)) : remembered;
        Optional<byte[]> payload = open(sealed, subKey);
        // Only a valid tag makes this class keep a key, so a sender without a key cannot fill the
        // memory.
        if (remembered == null && payload.isPresent()) {
            remember(sender, subKey);
        }
        return payload;
    }

    private Optional<byte[]> open(byte[] sealed, SecretKey subKey) {
        byte[] nonce = new byte[Envelope.NONCE_BYTES];
        System.arraycopy(sealed, Envelope.COUNTER_AT, nonce, Envelope.COUNTER_IN_NONCE_AT, Envelope.COUNTER_BYTES);
        try {
            cipher.init(Cipher.DECRYPT_MODE, subKey, new GCMParameterSpec(Envelope.TAG_BYTES * 8, nonce));
            cipher.updateAAD(sealed, 0, Envelope.HEADER_BYTES);
            return Optional.of(cipher.doFinal(sealed, Envelope.HEADER_BYTES, sealed.length - Envelope.HEADER_BYTES));
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new AssertionError("opening " + sealed.length + " bytes", e);
        }
    }

    private void remember(ByteBuffer sender, SecretKey subKey) {
        subKeys.put(sender, subKey);
        if (subKeys.size() > MAX_SUB_KEYS) {
            subKeys.remove(subKeys.keySet().iterator().next());
        }
    }

    private static byte[] salt(byte[] sealed) {
        return Arrays.copyOfRange(sealed, Envelope.SALT_AT, Envelope.SALT_AT + Envelope.SALT_BYTES);
    }

    private static OpenResult refused(NetworkEvent why) {
        return new OpenResult.Refused(why);
    }
}
