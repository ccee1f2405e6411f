package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.config.value.Settings;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.systems.catalog.ClusterSpec;
import flip.systems.event.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Questions to the node, its events, and errors on its thread. */
class RunningNodeTest {
    private final Path folder;
    private final SingleNodeFixture one;

    RunningNodeTest(@TempDir Path folder) {
        this.folder = folder;
        one = new SingleNodeFixture(folder, RunningNodeTest::without);
    }

    @Test
    void anErrorInAStepOfTheNodeEndsTheProcess() throws Exception {
        assertThat(brokenBy(running -> running.submit(new Event.ConfigRead("which is read by a class"))))
                .isInstanceOf(NoClassDefFoundError.class);
    }

    @Test
    void anErrorBesideTheNodeEndsTheProcess() throws Exception {
        Consumer<RunningNode> wrong = running -> running.loop().execute(() -> {
            throw new StackOverflowError();
        });

        assertThat(brokenBy(wrong)).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void agreedCatalogsAreReported() throws Exception {
        Settings settings = one.settings(1);

        one.live(
                settings,
                running -> assertThat(one.agreed().poll(SingleNodeFixture.BOUND_SECONDS, TimeUnit.SECONDS))
                        .isEqualTo(settings.clusterSpec()));

        assertThat(one.broken()).isEmpty();
    }

    /** Two voters that are downgraded at once would otherwise make no quorum with the third. */
    @Test
    void aStateFileOfANewerVersionIsNotSetAside() throws Exception {
        byte[] newer = {99, 1, 2, 3};
        try (StateFile file = StateFile.open(folder.resolve("data"))) {
            file.store(newer);
        }

        assertThatThrownBy(() -> one.live(one.settings(1), running -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not 99")
                .hasMessageContaining("run the version of flip that wrote it");
        assertThat(((StateFileContent.Payload) StateFile.peek(folder.resolve("data"))).bytes())
                .isEqualTo(newer);
    }

    @Test
    void unreadableBytesAreSetAside() throws Exception {
        try (StateFile file = StateFile.open(folder.resolve("data"))) {
            file.store(new byte[] {8, 1, 2, 3});
        }

        one.live(one.settings(1), running -> {});

        assertThat(folder.resolve("data").resolve("promise.aside-1")).exists();
    }

    private Throwable brokenBy(Consumer<RunningNode> wrong) throws Exception {
        BlockingQueue<Throwable> found = new LinkedBlockingQueue<>();
        one.live(one.settings(1), running -> {
            wrong.accept(running);
            found.add(Objects.requireNonNull(one.broken().poll(SingleNodeFixture.BOUND_SECONDS, TimeUnit.SECONDS)));
        });
        return found.remove();
    }

    private static ClusterSpec without(String text) {
        throw new NoClassDefFoundError("somebody overwrote the jar: " + text);
    }
}
