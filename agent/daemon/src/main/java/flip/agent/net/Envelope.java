package flip.agent.net;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;

/**
 * Layout of a sealed packet: version, fingerprint of the key, salt of the sending process, counter, ciphertext, tag.
 * The tag also protects all that comes before the ciphertext.
 */
final class Envelope {
    /** Unlike any ASCII letter and any small number, so that foreign packets are noticed at once. */
    static final byte VERSION = (byte) 0xF1;

    static final int VERSION_AT = 0;
    static final int FINGERPRINT_AT = 1;
    static final int SALT_AT = 2;
    static final int SALT_BYTES = 16;
    static final int COUNTER_AT = SALT_AT + SALT_BYTES;
    static final int COUNTER_BYTES = 8;
    static final int HEADER_BYTES = COUNTER_AT + COUNTER_BYTES;
    static final int TAG_BYTES = 16;
    static final int OVERHEAD_BYTES = HEADER_BYTES + TAG_BYTES;

    static final int NONCE_BYTES = 12;

    /** The nonce is four zero bytes, then the counter with its hash: the 96 bits that GCM is made for. */
    static final int COUNTER_IN_NONCE_AT = NONCE_BYTES - COUNTER_BYTES;

    private Envelope() {}

    static Cipher cipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform has AES/GCM/NoPadding", e);
        }
    }
}
