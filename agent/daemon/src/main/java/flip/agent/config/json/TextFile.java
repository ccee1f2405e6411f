package flip.agent.config.json;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Turns a configuration file into text. Whoever reads such a file does it here, so that all see the same text. */
public final class TextFile {
    /** Largest file. What the servers agree on must be much smaller. */
    public static final int MAX_BYTES = 4 * 1024 * 1024;

    public static final String TOO_LARGE = "the file has more than " + MAX_BYTES + " bytes";

    private TextFile() {}

    /** A file that cannot be read as text. The message says why. */
    public static final class UnreadableFileException extends Exception {
        private static final long serialVersionUID = 1L;

        private final String remedy;

        private UnreadableFileException(String what, String remedy) {
            super(what);
            this.remedy = remedy;
        }

        public String remedy() {
            return remedy;
        }
    }

    /** The text of a file, without a byte order mark. */
    public static String read(Path file) throws UnreadableFileException {
        if (Files.isDirectory(file)) {
            throw new UnreadableFileException(
                    "this is a directory, not a file", "Give the path of the file in it, such as flip.json.");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = ByteStreams.limit(in, MAX_BYTES + 1L).readAllBytes();
            if (bytes.length > MAX_BYTES) {
                throw new UnreadableFileException(TOO_LARGE, "");
            }
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return withoutByteOrderMark(text);
        } catch (NoSuchFileException e) {
            throw new UnreadableFileException(
                    "there is no such file",
                    "Correct its path, copy it from another server, or write the file with `flip init`.");
        } catch (AccessDeniedException e) {
            throw new UnreadableFileException(
                    "user " + System.getProperty("user.name") + " is not permitted to read the file",
                    "Run this as root, or as the user of the agent.");
        } catch (CharacterCodingException e) {
            throw new UnreadableFileException("the file is not UTF-8 text", "Save it as UTF-8.");
        } catch (IOException e) {
            throw new UnreadableFileException(
                    "the file cannot be read: " + e.getMessage(), "Correct the cause, or the path.");
        }
    }

    /** Removes the mark that some editors on Windows put at the start of a file. */
    public static String withoutByteOrderMark(String text) {
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }
}
