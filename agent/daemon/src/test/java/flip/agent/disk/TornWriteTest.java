package flip.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disk contents after a power failure during a store. Until a file is synced, any of its bytes may be missing. Until a
 * folder is synced, each name may be the old one or the new one.
 */
class TornWriteTest {
    private static final byte[] OLD = StateFileFormat.encode(bytes("epoch 7"));
    private static final byte[] NEW = StateFileFormat.encode(bytes("epoch 8, ours"));
    private static final int SECTOR = 512;
    private static final int SECTORS = 12;

    /** Results are needed for a moment only, so nothing is synced. */
    private static final FileOps HASTY = new FileOps() {
        @Override
        public void write(Path file, byte[] content) throws IOException {
            Files.write(file, content);
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            Files.write(file, content);
        }

        @Override
        public void replace(Path from, Path to) throws IOException {
            SYSTEM.replace(from, to);
        }

        @Override
        public void syncFolder(Path folder) {}
    };

    @TempDir
    private Path folder;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A crash while the bytes of the file are written. The name may exist already, and any bytes may be missing. */
    @Test
    void aTornNewFileLeavesTheOldOneInForce() throws IOException {
        for (byte[] torn : torn(NEW, leftover())) {
            assertLoaded("epoch 7", Map.of(StateFile.NAME, OLD, SpareFile.NAME, torn));
        }
        assertLoaded("epoch 7", Map.of(StateFile.NAME, OLD));
    }

    /** A crash while the names are written. A rename may be half done, with both names there. */
    @Test
    void aHalfDoneRenameLeavesOneOfTheTwoFilesWhole() throws IOException {
        assertLoaded("epoch 7", Map.of(StateFile.NAME, OLD, SpareFile.NAME, NEW));
        assertLoaded("epoch 8, ours", Map.of(StateFile.NAME, NEW, StateFile.TEMPORARY_NAME, OLD));
        assertLoaded("epoch 8, ours", Map.of(StateFile.NAME, NEW, SpareFile.NAME, OLD));
        assertLoaded("epoch 8, ours", Map.of(StateFile.NAME, NEW, SpareFile.NAME, NEW));
    }

    /** The first file ever. Nobody relies on it before it is reported as durable. */
    @Test
    void aTornFirstFileCountsAsNone() throws IOException {
        for (byte[] torn : torn(NEW, leftover())) {
            try (StateFile next = afterwards(Map.of(SpareFile.NAME, torn))) {
                assertThat(next.load()).isEqualTo(new StateFileContent.Absent());
            }
        }
    }

    /** Worse than any file system should do: the state file itself has parts of one or two states. */
    @Test
    void aTornStateFileIsNeverAccepted() throws IOException {
        Path file = folder.resolve(StateFile.NAME);
        List<byte[]> all = new ArrayList<>(torn(NEW, OLD));
        all.addAll(torn(OLD, NEW));
        int damaged = 0;
        for (byte[] torn : all) {
            Files.write(file, torn);
            StateFileContent stateFileContent = StateFile.peek(folder);
            if (!startsWith(torn, OLD) && !startsWith(torn, NEW)) {
                assertThat(stateFileContent)
                        .as("%s", Arrays.toString(torn))
                        .isInstanceOf(StateFileContent.Damaged.class);
                damaged++;
            }
        }
        assertThat(damaged).isGreaterThan(500);
    }

    /** Larger than a page: each subset of the new file's sectors, over zeros and over the old file. */
    @Test
    void aStateFileWithMissingSectorsIsDamaged() {
        byte[] old = large(1);
        byte[] whole = large(2);
        for (byte[] below : List.of(old, new byte[whole.length])) {
            for (int written = 0; written < (1 << SECTORS) - 1; written++) {
                byte[] torn = below.clone();
                for (int sector = 0; sector < SECTORS; sector++) {
                    if ((written >> sector & 1) == 1) {
                        int from = sector * SECTOR;
                        System.arraycopy(whole, from, torn, from, SECTOR);
                    }
                }
                if (!Arrays.equals(torn, old)) {
                    assertThat(StateFileFormat.decode(torn))
                            .as("sectors %s", Integer.toBinaryString(written))
                            .isInstanceOf(StateFileContent.Damaged.class);
                }
            }
        }
    }

    /** A store after any torn write is complete. */
    @Test
    void afterEveryTornWriteTheNextOneIsStoredAndLoaded() throws IOException {
        SplittableRandom random = new SplittableRandom(7);
        List<byte[]> all = torn(NEW, leftover());
        for (int turn = 0; turn < 100; turn++) {
            byte[] torn = all.get(random.nextInt(all.size()));
            byte[] next = bytes("epoch " + (9 + turn));
            try (StateFile file = afterwards(Map.of(StateFile.NAME, OLD, SpareFile.NAME, torn))) {
                file.store(next);
            }
            assertLoaded(new String(next, StandardCharsets.UTF_8), Map.of());
        }
    }

    /** Left by an earlier attempt under the temporary name. */
    private static byte[] leftover() {
        return StateFileFormat.encode(bytes("epoch 8, of another try, and longer"));
    }

    private static byte[] large(long seed) {
        byte[] payload = new byte[SECTORS * SECTOR - StateFileFormat.HEADER_BYTES - StateFileFormat.CHECKSUM_BYTES];
        new SplittableRandom(seed).nextBytes(payload);
        return StateFileFormat.encode(payload);
    }

    /** Every prefix, as it is and filled up, and every range that was not written. */
    private static List<byte[]> torn(byte[] whole, byte[] below) {
        Set<List<Byte>> all = new LinkedHashSet<>();
        List<byte[]> different = new ArrayList<>();
        byte[] under = Arrays.copyOf(below, whole.length);
        for (int from = 0; from <= whole.length; from++) {
            add(different, all, Arrays.copyOf(whole, from));
            for (int to = from; to <= whole.length; to++) {
                byte[] zeroed = whole.clone();
                Arrays.fill(zeroed, from, to, (byte) 0);
                add(different, all, zeroed);
                byte[] mixed = whole.clone();
                System.arraycopy(under, from, mixed, from, to - from);
                add(different, all, mixed);
            }
        }
        return different;
    }

    private static void add(List<byte[]> different, Set<List<Byte>> seen, byte[] bytes) {
        List<Byte> boxed = new ArrayList<>();
        for (byte each : bytes) {
            boxed.add(each);
        }
        if (seen.add(boxed)) {
            different.add(bytes);
        }
    }

    private void assertLoaded(String payload, Map<String, byte[]> files) throws IOException {
        try (StateFile next = afterwards(files)) {
            StateFileContent stateFileContent = next.load();
            assertThat(stateFileContent).isInstanceOf(StateFileContent.Payload.class);
            assertThat(((StateFileContent.Payload) stateFileContent).bytes()).isEqualTo(bytes(payload));
        }
    }

    /** Loads the state as the next process does, from these files. */
    private StateFile afterwards(Map<String, byte[]> files) throws IOException {
        for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
            Files.write(folder.resolve(file.getKey()), file.getValue());
        }
        StateFile next = StateFile.open(folder, HASTY);
        assertThat(folder.resolve(StateFile.TEMPORARY_NAME)).doesNotExist();
        return next;
    }

    private static boolean startsWith(byte[] file, byte[] state) {
        return Bytes.indexOf(file, state) == 0;
    }
}
