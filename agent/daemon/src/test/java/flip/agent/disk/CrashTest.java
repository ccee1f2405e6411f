package flip.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A crash in the middle of a store, at each step. */
class CrashTest {
    private static final byte[] OLD = "the promise before".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NEW = "and the one after it".getBytes(StandardCharsets.UTF_8);

    private final Path folder;

    CrashTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Step at which the crash comes. */
    private enum Step {
        WRITE,
        REPLACE,
        SYNC_FOLDER
    }

    /** Works until it is armed. Then it does a part of one step, and fails. */
    private static final class Crashing implements FileOps {
        private final Step step;
        private final int bytesWritten;
        private boolean armed;

        Crashing(Step step, int bytesWritten) {
            this.step = step;
            this.bytesWritten = bytesWritten;
        }

        @Override
        public void write(Path file, byte[] content) throws IOException {
            SYSTEM.write(file, content);
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            if (armed && step == Step.WRITE) {
                SYSTEM.overwrite(file, Arrays.copyOf(content, bytesWritten));
                throw new IOException("the power went");
            }
            SYSTEM.overwrite(file, content);
        }

        @Override
        public void replace(Path from, Path to) throws IOException {
            if (armed && step == Step.REPLACE) {
                throw new IOException("the power went");
            }
            SYSTEM.replace(from, to);
        }

        @Override
        public void syncFolder(Path folder) throws IOException {
            if (armed && step == Step.SYNC_FOLDER) {
                throw new IOException("the power went");
            }
            SYSTEM.syncFolder(folder);
        }
    }

    @Test
    void everyTornWriteLeavesTheOldState() throws IOException {
        int length = StateFileFormat.encode(NEW).length;
        for (int written = 0; written <= length; written++) {
            assertThat(loadedAfterCrash(new Crashing(Step.WRITE, written)))
                    .as("%d bytes written", written)
                    .isEqualTo(OLD);
        }
    }

    @Test
    void aCrashBeforeTheRenameLeavesTheOldState() throws IOException {
        assertThat(loadedAfterCrash(new Crashing(Step.REPLACE, 0))).isEqualTo(OLD);
    }

    @Test
    void aCrashBeforeTheFolderIsSyncedLeavesTheOldOrTheNewState() throws IOException {
        assertThat(loadedAfterCrash(new Crashing(Step.SYNC_FOLDER, 0))).isIn(OLD, NEW);
    }

    @Test
    void aFailedStoreCanBeRepeated() throws IOException {
        for (Step step : Step.values()) {
            Crashing ops = new Crashing(step, 5);
            try (StateFile stateFile = StateFile.open(folder, ops)) {
                ops.armed = true;
                assertThatThrownBy(() -> stateFile.store(NEW)).hasMessageContaining("the power went");
                ops.armed = false;

                stateFile.store(NEW);

                assertThat(((StateFileContent.Payload) stateFile.load()).bytes())
                        .isEqualTo(NEW);
            }
        }
    }

    /**
     * Returns the state that the next process loads, after this one crashed while it replaced the old state by the new
     * one.
     */
    private byte[] loadedAfterCrash(Crashing ops) throws IOException {
        try (StateFile stateFile = StateFile.open(folder, ops)) {
            stateFile.store(OLD);
            ops.armed = true;
            assertThatThrownBy(() -> stateFile.store(NEW)).isInstanceOf(DataDirException.class);
        }
        try (StateFile next = StateFile.open(folder)) {
            assertThat(folder.resolve(StateFile.TEMPORARY_NAME)).doesNotExist();
            StateFileContent stateFileContent = next.load();
            assertThat(stateFileContent).isInstanceOf(StateFileContent.Payload.class);
            return ((StateFileContent.Payload) stateFileContent).bytes();
        }
    }
}
