package flip.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.election.SavedTtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TtlFileTest {
    private static final SavedTtl SAVED = new SavedTtl(-7, Duration.ofMillis(2500));

    private final TtlFile file;

    TtlFileTest(@TempDir Path folder) {
        file = new TtlFile(folder);
    }

    @Test
    void onlyAServerThatNeverWroteHasNoFile() throws IOException {
        assertThat(file.read()).isEmpty();

        file.write(new SavedTtl(1, Duration.ofMinutes(2)));
        file.write(SAVED);

        assertThat(file.read()).contains(SAVED);
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(file.path())))
                .startsWith("fffffffffffffff9000000009502f900");
    }

    @Test
    void aFileThatIsCutOrChangedAnywhereProvesNothing() throws IOException {
        file.write(SAVED);
        byte[] whole = Files.readAllBytes(file.path());

        for (int at = 0; at < whole.length; at++) {
            Files.write(file.path(), Arrays.copyOf(whole, at));
            assertThat(file.read()).contains(SavedTtl.UNKNOWN);

            byte[] changed = whole.clone();
            changed[at] ^= 1;
            Files.write(file.path(), changed);
            assertThat(file.read()).contains(SavedTtl.UNKNOWN);
        }
    }
}
