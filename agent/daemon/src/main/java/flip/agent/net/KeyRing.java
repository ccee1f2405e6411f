package flip.agent.net;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.spec.AlgorithmParameterSpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Shared secrets of a cluster. The first one seals, and all of them open. To change the key, add the new one last on
 * all servers. Then move it to the front everywhere. Then remove the old one.
 */
public final class KeyRing {
    /** Most keys. A change needs two. Each key costs time to try. */
    public static final int MAX_KEYS = 8;

    private static final String HKDF = "HKDF-SHA256";
    private static final byte[] EXTRACT_SALT = ascii("flip sealing 1");
    private static final byte[] FINGERPRINT = ascii("flip key fingerprint");
    private static final byte[] DATAGRAM_KEY = ascii("flip datagram key");
    private static final byte[] ID = ascii("flip key id");
    private static final int ID_BYTES = 4;
    private static final int KEY_BYTES = 32;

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
        return HexFormat.of().formatHex(derive(extraction(secret).thenExpand(ID, ID_BYTES)));
    }

    Key sealing() {
        return keys.get(0);
    }

    /** All keys. Two of them may have the same fingerprint, so a fingerprint does not name a key. */
    List<Key> opening() {
        return keys;
    }

    private static HKDFParameterSpec.Builder extraction(String secret) {
        return HKDFParameterSpec.ofExtract().addSalt(EXTRACT_SALT).addIKM(secret.getBytes(StandardCharsets.UTF_8));
    }

    /** Runs HKDF (RFC 5869). A {@link KDF} is not thread-safe, so each call has its own. */
    private static byte[] derive(AlgorithmParameterSpec derivation) {
        try {
            return KDF.getInstance(HKDF).deriveData(derivation);
        } catch (GeneralSecurityException e) {
            throw new AssertionError("the JDK has " + HKDF, e);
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
            HKDFParameterSpec.Builder extraction = extraction(secret);
            return new Key(derive(extraction.extractOnly()), derive(extraction.thenExpand(FINGERPRINT, 1))[0]);
        }

        byte fingerprint() {
            return fingerprint;
        }

        /** Derives the key of the sending process that drew this salt. */
        SecretKey subKey(byte[] salt) {
            return new SecretKeySpec(
                    derive(HKDFParameterSpec.ofExtract()
                            .addSalt(salt)
                            .addIKM(pseudoRandomKey)
                            .thenExpand(DATAGRAM_KEY, KEY_BYTES)),
                    "AES");
        }
    }
}
