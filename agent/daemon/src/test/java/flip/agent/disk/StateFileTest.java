package flip.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFileTest {
    private static final byte[] PAYLOAD = "epoch 7, ballot 3 of flip1".getBytes(StandardCharsets.UTF_8);

    private final Path folder;
    private StateFile stateFile;

    StateFileTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.stateFile = StateFile.open(folder);
    }

    @AfterEach
    void close() {
        stateFile.close();
    }

    @Test
    void aNewFolderHasNoState() throws IOException {
        assertThat(stateFile.load()).isEqualTo(new StateFileContent.Absent());
    }

    @Test
    void theNextProcessLoadsWhatWasStored() throws IOException {
        stateFile.store(PAYLOAD);
        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);

        stateFile.close();
        stateFile = StateFile.open(folder);

        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
    }

    @Test
    void aFolderThatWasEmptiedGetsNoStateWithoutTheNoteOfPrograms() throws IOException {
        stateFile.storePrograms(Set.of("/opt/up"));
        Files.delete(folder.resolve("programs"));

        stateFile.store(PAYLOAD);

        assertThat(StateFile.peekPrograms(folder)).contains(Set.of("/opt/up"));
        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
    }

    @Test
    void theLastStoredStateCountsWhateverItsLength() throws IOException {
        int[] lengths = {0, 5000, 1, 4096, 3, StateFile.MAX_PAYLOAD_BYTES, 100};
        for (int length : lengths) {
            byte[] payload = new byte[length];
            new Random(length).nextBytes(payload);

            stateFile.store(payload);

            assertThat(payload(stateFile.load())).isEqualTo(payload);
        }
        assertThat(folder.resolve(StateFile.TEMPORARY_NAME)).doesNotExist();
    }

    @Test
    void aPayloadOverTheLimitIsAFaultInFlip() {
        assertThatThrownBy(() -> stateFile.store(new byte[StateFile.MAX_PAYLOAD_BYTES + 1]))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(String.valueOf(StateFile.MAX_PAYLOAD_BYTES));
    }

    @Test
    void everyTruncationIsDamage() throws IOException {
        byte[] whole = StateFileFormat.encode(PAYLOAD);

        for (int length = 0; length < whole.length; length++) {
            Files.write(stateFile.path(), Arrays.copyOf(whole, length));
            assertThat(stateFile.load()).as("length %d", length).isInstanceOf(StateFileContent.Damaged.class);
        }
    }

    @Test
    void everySingleFlippedBitIsDamage() throws IOException {
        byte[] whole = StateFileFormat.encode(PAYLOAD);

        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(stateFile.path(), flipped);
            assertThat(stateFile.load()).as("bit %d", bit).isInstanceOf(StateFileContent.Damaged.class);
        }
    }

    @Test
    void everyZeroedTailIsDamage() throws IOException {
        // Some file systems leave this of a file that grew just before a power failure.
        byte[] whole = StateFileFormat.encode(PAYLOAD);

        for (int from = 0; from < whole.length; from++) {
            byte[] zeroed = whole.clone();
            Arrays.fill(zeroed, from, zeroed.length, (byte) 0);
            Files.write(stateFile.path(), zeroed);
            assertThat(stateFile.load()).as("from %d", from).isInstanceOf(StateFileContent.Damaged.class);
        }
    }

    @Test
    void aFileThatIsTooLongIsDamaged() throws IOException {
        Files.write(stateFile.path(), new byte[StateFileFormat.MAX_FILE_BYTES + 1]);
        assertThat(reason(stateFile.load())).contains("too long");
    }

    @Test
    void aFileOfANewerFormatIsNotDamaged() throws IOException {
        byte[] newer = StateFileFormat.encode(PAYLOAD);
        ByteBuffer.wrap(newer).putInt(8, StateFileFormat.VERSION + 1);
        CRC32C checksum = new CRC32C();
        checksum.update(newer, 0, newer.length - StateFileFormat.CHECKSUM_BYTES);
        ByteBuffer.wrap(newer).putInt(newer.length - StateFileFormat.CHECKSUM_BYTES, (int) checksum.getValue());
        Files.write(stateFile.path(), newer);

        StateFileContent stateFileContent = stateFile.load();

        assertThat(stateFileContent).isInstanceOf(StateFileContent.TooNew.class);
        assertThat(((StateFileContent.TooNew) stateFileContent).reason())
                .contains("format 2")
                .contains("up to 1");
    }

    @Test
    void aDamagedFileIsSetAsideAndNeverDeleted() throws IOException {
        Files.writeString(stateFile.path(), "first rubbish");
        stateFile.setAside(reason(stateFile.load()), Optional.empty());
        assertThat(stateFile.load()).isEqualTo(new StateFileContent.Absent());

        Files.writeString(stateFile.path(), "second rubbish");
        stateFile.setAside(reason(stateFile.load()), Optional.empty());
        stateFile.store(PAYLOAD);

        assertThat(folder.resolve(StateFile.ASIDE_PREFIX + 1)).hasContent("first rubbish");
        assertThat(folder.resolve(StateFile.ASIDE_PREFIX + 2)).hasContent("second rubbish");
        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
    }

    @Test
    void aReplacedFileIsKept() throws IOException {
        stateFile.store("before".getBytes(StandardCharsets.UTF_8));

        stateFile.setAside("it is of no use", Optional.of(PAYLOAD));

        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
        byte[] aside = Files.readAllBytes(folder.resolve(StateFile.ASIDE_PREFIX + 1));
        assertThat(payload(StateFileFormat.read(new ByteArrayInputStream(aside))))
                .asString()
                .isEqualTo("before");
    }

    /** A recovery order, with which another cluster begins, is not lost between two steps. */
    @Test
    void aFileThatCannotBeReplacedStaysAsItWas() throws IOException {
        stateFile.store(PAYLOAD);
        stateFile.close();
        stateFile = StateFile.open(folder, new FullDisk());

        assertThatThrownBy(() -> stateFile.setAside("it is of no use", Optional.of(new byte[1])))
                .isInstanceOf(DataDirException.class)
                .hasMessageContaining("the disk is full");

        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
        assertThat(folder.resolve(StateFile.ASIDE_PREFIX + 1)).doesNotExist();
    }

    /** Full disk that copies on write, so that the spare has no room. */
    private static final class FullDisk implements FileOps {
        @Override
        public void write(Path file, byte[] content) throws IOException {
            SYSTEM.write(file, content);
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            throw new IOException("No space left on device");
        }

        @Override
        public void replace(Path from, Path to) throws IOException {
            SYSTEM.replace(from, to);
        }

        @Override
        public void syncFolder(Path folder) throws IOException {
            SYSTEM.syncFolder(folder);
        }
    }

    @Test
    void anUnreadableFileIsNeitherAbsentNorDamaged() throws IOException {
        Files.createDirectory(stateFile.path());

        assertThatThrownBy(stateFile::load)
                .isInstanceOf(DataDirException.class)
                .hasMessageStartingWith("cannot read " + stateFile.path() + ": ");
    }

    @Test
    void temporaryFilesOfACrashAreRemovedAtTheNextStart() throws IOException {
        stateFile.store(PAYLOAD);
        stateFile.close();
        Files.writeString(folder.resolve(StateFile.TEMPORARY_NAME), "half a prom");
        Files.writeString(folder.resolve("trial"), "");

        stateFile = StateFile.open(folder);

        try (var files = Files.list(folder)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder(StateFile.NAME, SpareFile.NAME, DataDir.LOCK_NAME);
        }
        assertThat(payload(stateFile.load())).isEqualTo(PAYLOAD);
    }

    @Test
    void twoFilesWithRoomTakeTurnsSoThatNoWriteNeedsNewBlocks() throws IOException {
        stateFile.store(PAYLOAD);
        Object inForce = inode(stateFile.path());
        Object spare = inode(folder.resolve(SpareFile.NAME));
        long size = Files.size(folder.resolve(SpareFile.NAME));

        stateFile.store(new byte[2 * PAYLOAD.length]);

        assertThat(inode(stateFile.path())).isEqualTo(spare);
        assertThat(inode(folder.resolve(SpareFile.NAME))).isEqualTo(inForce);
        assertThat(Files.size(stateFile.path())).isEqualTo(size).isGreaterThan(16_000);
    }

    @Test
    void theOlderCopyIsNeverRead() throws IOException {
        stateFile.store(PAYLOAD);
        stateFile.store(new byte[1]);

        Files.writeString(stateFile.path(), "rubbish");
        assertThat(stateFile.load()).isInstanceOf(StateFileContent.Damaged.class);
        Files.delete(stateFile.path());
        assertThat(stateFile.load()).isEqualTo(new StateFileContent.Absent());
    }

    @Test
    void aSpareThatHasAnotherNameIsNotWrittenTo() throws IOException {
        stateFile.store(PAYLOAD);
        Path backup = Files.createLink(folder.resolve("backup"), stateFile.path());
        byte[] before = Files.readAllBytes(backup);

        stateFile.store(new byte[1]);
        stateFile.store(new byte[2]);

        assertThat(backup).hasBinaryContent(before);
    }

    private static Object inode(Path file) throws IOException {
        return Files.getAttribute(file, "unix:ino");
    }

    private static byte[] payload(StateFileContent stateFileContent) {
        assertThat(stateFileContent).isInstanceOf(StateFileContent.Payload.class);
        return ((StateFileContent.Payload) stateFileContent).bytes();
    }

    private static String reason(StateFileContent stateFileContent) {
        assertThat(stateFileContent).isInstanceOf(StateFileContent.Damaged.class);
        return ((StateFileContent.Damaged) stateFileContent).reason();
    }
}
