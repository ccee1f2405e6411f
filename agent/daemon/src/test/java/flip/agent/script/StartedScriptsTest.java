package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.DatumName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartedScriptsTest {
    private static final DatumName ITEM = new DatumName("workers", "mail");

    @TempDir
    private Path dataDir;

    @Test
    void anotherProcessSeesAnItemFromItsStartToItsStop() {
        inBoot("one").add(ITEM);
        assertThat(inBoot("one").contains(ITEM)).isTrue();

        inBoot("one").remove(ITEM);
        assertThat(inBoot("one").contains(ITEM)).isFalse();
    }

    @Test
    void aRebootForgetsEveryItem() {
        inBoot("one").add(ITEM);

        inBoot("two").add(new DatumName("workers", "other"));

        assertThat(inBoot("two").contains(ITEM)).isFalse();
        assertThat(dataDir.resolve("started-scripts"))
                .isDirectoryNotContaining("glob:**/one.*")
                .isDirectoryContaining(
                        it -> Files.isRegularFile(it) && it.toFile().length() == 0);
    }

    @Test
    void anyTextIsANameOfItsOwn() {
        DatumName odd = new DatumName("a/b", "../\0ü".repeat(500));
        StartedScripts started = inBoot("one");

        started.add(odd);
        started.add(new DatumName("worker", "smail"));

        assertThat(started.contains(odd)).isTrue();
        assertThat(started.contains(ITEM)).isFalse();
    }

    @Test
    void aDiskThatFailsOnlyLosesTheMark() throws IOException {
        Files.createFile(dataDir.resolve("started-scripts"));

        assertThat(inBoot("one").add(ITEM)).isFalse();
    }

    @Test
    void aDiskThatHangsHoldsUpNobodyAndGetsTheLastChangeLater() {
        List<Runnable> hanging = new ArrayList<>();
        StartedScripts started = new StartedScripts(dataDir, "one", hanging::add);
        DatumName stopped = new DatumName("workers", "other");

        assertThat(started.add(ITEM)).isFalse();
        started.add(stopped);
        started.remove(stopped);
        hanging.forEach(Runnable::run);

        assertThat(inBoot("one").contains(ITEM)).isTrue();
        assertThat(inBoot("one").contains(stopped)).isFalse();
    }

    private StartedScripts inBoot(String boot) {
        return new StartedScripts(dataDir, boot, Runnable::run);
    }
}
