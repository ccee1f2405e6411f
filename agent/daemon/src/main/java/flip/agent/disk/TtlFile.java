package flip.agent.disk;

import com.google.common.hash.Hashing;
import flip.systems.election.SavedTtl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code elections} in data_dir, which holds a {@link SavedTtl}. It has the basis, the ttl in nanoseconds, and
 * a CRC-32C of both, in big-endian order. It is overwritten in place, so a full disk stops no election.
 */
public final class TtlFile {
    private static final int CONTENT_BYTES = 2 * Long.BYTES;
    private static final int FILE_BYTES = CONTENT_BYTES + Integer.BYTES;
    private static final Logger log = LoggerFactory.getLogger(TtlFile.class);

    private final Path dataDir;
    private final Path file;
    private boolean isNameDurable;

    /** The caller must have locked the folder. */
    public TtlFile(Path dataDir) {
        this.dataDir = dataDir;
        file = dataDir.resolve("elections");
    }

    public Path path() {
        return file;
    }

    /** Returns the content; empty if there is no file, and {@link SavedTtl#UNKNOWN} if it is damaged. */
    public Optional<SavedTtl> read() {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            byte[] bytes = in.readNBytes(FILE_BYTES);
            ByteBuffer fields = ByteBuffer.wrap(Arrays.copyOf(bytes, FILE_BYTES));
            SavedTtl saved = new SavedTtl(fields.getLong(), Duration.ofNanos(fields.getLong()));
            if (!Arrays.equals(bytes, encode(saved))) {
                throw new IOException("its checksum is wrong");
            }
            return Optional.of(saved);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            log.warn("{} cannot be read, and is written anew: {}", file, e.getMessage());
            return Optional.of(SavedTtl.UNKNOWN);
        }
    }

    /** Returns when the content is durable. One thread at a time may call this. */
    public void write(SavedTtl saved) throws IOException {
        FileOps.SYSTEM.overwrite(file, encode(saved));
        if (!isNameDurable) {
            FileOps.SYSTEM.syncFolder(dataDir);
            isNameDurable = true;
        }
    }

    private static byte[] encode(SavedTtl saved) {
        ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES)
                .putLong(saved.basis())
                .putLong(saved.ttl().toNanos());
        return bytes.putInt(Hashing.crc32c()
                        .hashBytes(bytes.array(), 0, CONTENT_BYTES)
                        .asInt())
                .array();
    }
}
