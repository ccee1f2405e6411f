package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import flip.systems.catalog.DatumName;
import flip.systems.reconciler.ServedAddresses.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServedAddressesFileTest {
    @TempDir
    private Path folder;

    @Test
    void theNextAgentReadsWhatWasWritten() {
        Memory memory = new Memory(-7, 3, ImmutableSortedSet.of(new DatumName("ip", "fd00::50/64")));

        try (ServedAddressesFile file = new ServedAddressesFile(folder)) {
            file.update(memory);
        }

        assertThat(folder.resolve("served-addresses")).hasContent("-7\t3\nip\tfd00::50/64\n");
        assertThat(read()).isEqualTo(memory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7\n", "x\t3\nip\t10.0.0.50\n", "7\t3\nip\t10.0.0.50\nip\n"})
    void aDamagedFileRemembersNothing(String text) throws IOException {
        Files.writeString(folder.resolve("served-addresses"), text);

        assertThat(read()).isEqualTo(Memory.EMPTY);
    }

    private Memory read() {
        try (ServedAddressesFile file = new ServedAddressesFile(folder)) {
            return file.memory();
        }
    }
}
