package flip.agent.http;

import flip.agent.api.Tokens;
import flip.agent.config.value.SharedSecrets;
import flip.agent.os.FileAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/** Reads tokens, keys and certificates. Each error is a sentence that names the file, and quotes none of it. */
final class CredentialFiles {
    private static final int MAX_BYTES = 64 * 1024;

    private CredentialFiles() {}

    static String read(Path file) throws IOException {
        if (Files.notExists(file)) {
            throw new IOException(file + " does not exist");
        }
        if (!Files.isReadable(file)) {
            throw new IOException(file + " cannot be read by user " + System.getProperty("user.name"));
        }
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
            throw new IOException(file + " must be a file of at most " + MAX_BYTES + " bytes");
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /** Reads a token. The group of the file may know it, but not everybody. */
    static String readToken(Path file) throws IOException {
        String token = read(file).strip();
        Optional<FileAccess> open = FileAccess.of(file).filter(FileAccess::isChangeableByOthers);
        if (open.isPresent()) {
            throw new IOException("other users can change " + open.get());
        }
        if (isReadByAll(file)) {
            throw new IOException("all users can read " + file);
        }
        if (!Tokens.isWellFormed(token)) {
            throw new IOException(file + " must have one line of ASCII without spaces");
        }
        Optional<String> weakness = SharedSecrets.weakness(token);
        if (weakness.isPresent()) {
            throw new IOException("the token in " + file + " " + weakness.get());
        }
        return token;
    }

    static boolean isReadByAll(Path file) throws IOException {
        return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    /** Writes a random token if the file is missing, or a crash has left it empty. */
    static void ensureToken(Path file) throws IOException {
        if (file.toFile().length() > 0) {
            return;
        }
        try {
            Files.deleteIfExists(file);
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, SharedSecrets.random() + "\n", StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            throw new IOException(file + " cannot be written: " + e, e);
        }
    }
}
