package flip.agent.config.value;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Shared secrets of the cluster. The first one seals, and all of them open. They are never printed.
 *
 * @param values at least one, none of them empty
 */
public record SharedSecrets(ImmutableList<String> values) {
    /** Most keys. A change of the key needs two. Each key costs time to try. */
    public static final int MAX_KEYS = 8;

    /** Largest key file. */
    public static final int MAX_FILE_BYTES = 4096;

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
     * Reads the key of a key file: one line, which empty ones may follow.
     *
     * @throws IOException whose message can follow the name of the file, and never has the key
     */
    public static String read(Path file) throws IOException {
        InputStream in;
        try {
            in = Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new IOException("does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot be read: permission denied", e);
        } catch (IOException e) {
            throw new IOException("cannot be read: " + e.getMessage(), e);
        }
        try (in) {
            return read(in);
        }
    }

    /** The same from a stream. */
    public static String read(InputStream in) throws IOException {
        byte[] bytes;
        try {
            bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException e) {
            throw new IOException("cannot be read: " + e.getMessage(), e);
        }
        if (bytes.length > MAX_FILE_BYTES) {
            throw new IOException("has more than " + MAX_FILE_BYTES + " bytes");
        }
        List<String> lines;
        try {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            lines = text.toString().lines().toList();
        } catch (CharacterCodingException e) {
            throw new IOException("is not UTF-8 text", e);
        }
        if (lines.isEmpty() || lines.get(0).isEmpty()) {
            throw new IOException(lines.isEmpty() ? "is empty" : "begins with an empty line");
        }
        if (!lines.stream().skip(1).allMatch(String::isBlank)) {
            throw new IOException("has more than one line");
        }
        return lines.get(0);
    }

    /** Tells why a key can be guessed. One recorded packet is enough to try keys, by the billion. */
    public static Optional<String> weakness(String key) {
        if (key.codePointCount(0, key.length()) < MIN_LENGTH) {
            return Optional.of("has fewer than " + MIN_LENGTH + " characters");
        }
        if (key.codePoints().distinct().count() < MIN_DISTINCT_CHARACTERS) {
            return Optional.of("has fewer than " + MIN_DISTINCT_CHARACTERS + " different characters");
        }
        return key.matches("\\(.* .*\\)") ? Optional.of("is a placeholder from the documentation") : Optional.empty();
    }

    /**
     * Names a character that an editor or a paste has probably added to a key unseen. It is never removed, because the
     * other servers of a running cluster may use it as a part of the key.
     */
    public static Optional<String> strayCharacter(String key) {
        if (key.startsWith("\uFEFF")) {
            return Optional.of("begins with a byte order mark");
        }
        if (!CharMatcher.whitespace().trimLeadingFrom(key).equals(key)) {
            return Optional.of("begins with a space or a tab");
        }
        return Optional.of("ends with a space or a tab")
                .filter(it -> !CharMatcher.whitespace().trimTrailingFrom(key).equals(key));
    }

    @Override
    public String toString() {
        return values.size() == 1 ? "1 key" : values.size() + " keys";
    }
}
