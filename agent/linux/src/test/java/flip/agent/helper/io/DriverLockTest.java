package flip.agent.helper.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DriverLockTest {
    private final Kernel kernel = NativeKernel.load();
    private final ScriptedAgent agent = new ScriptedAgent();
    private final Path file;

    DriverLockTest(@TempDir Path folder) throws IOException {
        file = folder.resolve("lock");
    }

    @Test
    void aSuccessorNamesTheHolderAndWaitsUntilItsAgentIsGone() throws IOException {
        try (DriverLock first = DriverLock.open(kernel, file);
                DriverLock second = DriverLock.open(kernel, file)) {
            assertThat(first.acquire(agent.channel())).isTrue();
            agent.say("");

            assertThat(second.acquire(agent.channel())).isFalse();
        }

        assertThat(agent.heard()).isEqualTo("waiting " + ProcessHandle.current().pid() + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1\n", "-1\n", "self\n", "99999999999999999999\n"})
    void aProcessThatDoesNotHaveTheFileIsNotNamed(String content) throws IOException {
        Files.writeString(file, content);
        agent.say("");

        try (DriverLock first = DriverLock.open(kernel, file);
                DriverLock second = DriverLock.open(kernel, file)) {
            assertThat(first.tryAcquire()).isTrue();
            assertThat(second.acquire(agent.channel())).isFalse();
        }

        assertThat(agent.heard()).isEqualTo("waiting 0\n");
    }

    @Test
    void noLinkLetsTheLockOverwriteAnotherFile() throws IOException {
        Files.writeString(file, "precious");
        Path symbolic = Files.createSymbolicLink(file.resolveSibling("symbolic"), file);
        Path hard = Files.createLink(file.resolveSibling("hard"), file);

        assertThatIOException()
                .isThrownBy(() -> DriverLock.open(kernel, symbolic))
                .withMessageStartingWith("cannot open the lock " + symbolic);
        try (DriverLock lock = DriverLock.open(kernel, hard)) {
            assertThat(lock.acquire(agent.channel())).isTrue();
        }

        assertThat(file).hasContent("precious");
    }

    @Test
    void aFileOnAReadOnlyDiskIsLocked() throws IOException {
        Kernel readOnly = new ForwardingKernel(kernel) {
            @Override
            public int open(Path path, int flags) throws ErrnoException {
                if (flags != O_RDONLY) {
                    throw new ErrnoException("open", ErrnoException.EROFS);
                }
                return super.open(path, flags);
            }
        };

        try (DriverLock lock = DriverLock.open(readOnly, Files.createFile(file))) {
            assertThat(lock.acquire(agent.channel())).isTrue();
        }
    }

    /** After an upgrade, the tag must still lead to the tables of the former driver. */
    @Test
    void theTagDependsOnlyOnTheRealPath() throws IOException {
        Path indirect = Files.createSymbolicLink(file, Path.of("/dev")).resolve("null");

        try (DriverLock lock = DriverLock.open(kernel, indirect)) {
            assertThat(lock.tag()).isEqualTo("flip_4236eddf");
        }
    }
}
