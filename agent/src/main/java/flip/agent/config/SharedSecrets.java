package flip.agent.config;

import com.google.common.collect.ImmutableList;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/**
 * Shared secrets of the cluster. The first one seals, and all of them open. They are never printed.
 *
 * @param values at least one, none of them empty
 */
public record SharedSecrets(ImmutableList<String> values) {
    /** Most keys. A change of the key needs two. Each key costs time to try. */
    public static final int MAX_KEYS = 8;

    private static final int MIN_LENGTH = 16;
    private static final int MIN_DISTINCT_CHARACTERS = 8;

    /** As strong as the cipher that the secret is for. */
    private static final int RANDOM_BYTES = 32;

    /** A new secret, in characters that need no quotes anywhere. */
    public static String random() {
        byte[] secret = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(secret);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /**
     * Tells why a key can be guessed. One recorded packet is enough to try keys, by the billion.
     */
    public static Optional<String> weakness(String key) {
        if (key.codePointCount(0, key.length()) < MIN_LENGTH) {
            return Optional.of("has fewer than " + MIN_LENGTH + " characters");
        }
        if (key.codePoints().distinct().count() < MIN_DISTINCT_CHARACTERS) {
            return Optional.of(
                    "has fewer than " + MIN_DISTINCT_CHARACTERS + " different characters");
        }
        return key.matches("\\(.* .*\\)")
                ? Optional.of("is a placeholder from the documentation")
                : Optional.empty();
    }

    @Override
    public String toString() {
        return values.size() == 1 ? "1 key" : values.size() + " keys";
    }
}
