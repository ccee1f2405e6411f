package flip.agent.net;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Shared secrets of a cluster. The first one seals, and all of them open. To change the key, add the new one last on
 * all servers. Then move it to the front everywhere. Then remove the old one.
 */
public final class KeyRing {
    /** Most keys. A change needs two. Each key costs time to try. */
    public static final int MAX_KEYS = 8;

    private static final String HMAC = "HmacSHA256";
    private static final byte[] EXTRACT_SALT = ascii("flip sealing 1");
    private static final byte[] FINGERPRINT = ascii("flip key fingerprint");
    private static final byte[] DATAGRAM_KEY = ascii("flip datagram key");
    private static final byte[] ID = ascii("flip key id");
    private static final int ID_BYTES = 4;

    private final List<Key> keys;

    private KeyRing(List<Key> keys) {
        this.keys = List.copyOf(keys);
    }

    public static KeyRing of(List<String> secrets) {
        if (secrets.isEmpty() || secrets.size() > MAX_KEYS) {
            throw new IllegalArgumentException("a key ring holds 1 to " + MAX_KEYS + " keys, not " + secrets.size());
        }
        List<Key> keys = new ArrayList<>();
        for (String secret : secrets) {
            if (secret.isEmpty()) {
                throw new IllegalArgumentException("key " + (keys.size() + 1) + " of the ring is empty");
            }
            keys.add(Key.of(secret));
        }
        return new KeyRing(keys);
    }

    public static KeyRing of(String secret) {
        return of(List.of(secret));
    }

    /** Short name of a secret, for people and for the agreed document. */
    public static String id(String secret) {
        return HexFormat.of().formatHex(expand(Key.of(secret).pseudoRandomKey, ID), 0, ID_BYTES);
    }

    Key sealing() {
        return keys.get(0);
    }

    /** All keys. Two of them may have the same fingerprint, so a fingerprint does not name a key. */
    List<Key> opening() {
        return keys;
    }

    /** Extracts a key from a secret, as HKDF with SHA-256 does (RFC 5869 §2.2). */
    static byte[] extract(byte[] salt, byte[] secret) {
        return hmac(salt).doFinal(secret);
    }

    /** Derives a key of 32 bytes for one purpose: the first block of HKDF (RFC 5869 §2.3). */
    static byte[] expand(byte[] key, byte[] purpose) {
        Mac hmac = hmac(key);
        hmac.update(purpose);
        hmac.update((byte) 1);
        return hmac.doFinal();
    }

    private static Mac hmac(byte[] key) {
        try {
            Mac hmac = Mac.getInstance(HMAC);
            hmac.init(new SecretKeySpec(key, HMAC));
            return hmac;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform has " + HMAC, e);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** One secret after extraction, and the fingerprint by which a receiver finds it. */
    static final class Key {
        private final byte[] pseudoRandomKey;
        private final byte fingerprint;

        private Key(byte[] pseudoRandomKey, byte fingerprint) {
            this.pseudoRandomKey = pseudoRandomKey;
            this.fingerprint = fingerprint;
        }

        private static Key of(String secret) {
            byte[] key = extract(EXTRACT_SALT, secret.getBytes(StandardCharsets.UTF_8));
            return new Key(key, expand(key, FINGERPRINT)[0]);
        }

        byte fingerprint() {
            return fingerprint;
        }

        /** Derives the key of the sending process that drew this salt. */
        SecretKey subKey(byte[] salt) {
            return new SecretKeySpec(expand(extract(salt, pseudoRandomKey), DATAGRAM_KEY), "AES");
        }
    }
}
