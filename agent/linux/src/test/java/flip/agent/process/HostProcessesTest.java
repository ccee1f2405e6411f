package flip.agent.process;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.os.ProcFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostProcessesTest {
    private static final ProcessHandle SELF = ProcessHandle.current();

    private static final String VARIABLE = "FLIP_TEST";

    private final List<String> warnings = new ArrayList<>();
    private final AtomicInteger looks = new AtomicInteger();
    private final CountDownLatch over = new CountDownLatch(1);

    @Test
    void oneSearchServesAllEarlierCallers() throws InterruptedException {
        HostProcesses slow = new HostProcesses(VARIABLE, warnings::add, () -> {
            if (looks.incrementAndGet() == 1) {
                Uninterruptibles.awaitUninterruptibly(over);
            }
            return Map.of("mark", List.of(SELF));
        });
        Queue<List<ProcessHandle>> found = new ConcurrentLinkedQueue<>();
        List<Thread> asking = new ArrayList<>();
        asking.add(new Thread(() -> found.add(slow.marked("mark"))));
        asking.get(0).start();
        await().atMost(30, SECONDS).until(() -> looks.get() == 1);
        for (int i = 0; i < 20; i++) {
            Thread thread = new Thread(() -> found.add(slow.marked("mark")));
            asking.add(thread);
            thread.start();
        }
        await().atMost(30, SECONDS)
                .until(() -> asking.stream().skip(1).allMatch(it -> it.getState() == Thread.State.BLOCKED));

        over.countDown();
        for (Thread thread : asking) {
            thread.join();
        }

        assertThat(found).hasSize(21).containsOnly(List.of(SELF));
        assertThat(looks).hasValue(2);
    }

    @Test
    void aLaterCallerGetsALaterSearch() {
        HostProcesses counted = new HostProcesses(
                VARIABLE, warnings::add, () -> Map.of("look " + looks.incrementAndGet(), List.of(SELF)));

        assertThat(counted.marked("look 1")).containsExactly(SELF);
        assertThat(counted.marked("look 1")).isEmpty();
        assertThat(counted.marked("look 3")).containsExactly(SELF);
    }

    @Test
    void aProcessIsFoundByItsMarkAndByItsParent() throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sleep", "60");
        builder.environment().put(VARIABLE, "one of a test");
        Process process = builder.start();
        try {
            HostProcesses processes = new HostProcesses(VARIABLE, warnings::add);

            assertThat(processes.marked("one of a test")).containsExactly(process.toHandle());
            assertThat(processes.marked("one of a tes")).isEmpty();
            assertThat(ProcFs.children(SELF)).contains(process.toHandle());
            assertThat(ProcFs.children(process.toHandle())).isEmpty();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aHugeMarkOfAnotherProcessIsNotKept() throws IOException {
        String huge = "x".repeat(100_000);
        ProcessBuilder builder = new ProcessBuilder("sleep", "60");
        builder.environment().put(VARIABLE, huge);
        Process process = builder.start();

        try {
            assertThat(new HostProcesses(VARIABLE, warnings::add).marked(huge)).isEmpty();
        } finally {
            process.destroyForcibly();
        }
    }

    /** The second is as a setuid program that the user has started. */
    @ParameterizedTest
    @ValueSource(strings = {"--reuid=4242", "--ruid=4242"})
    void onlyASweepReadsAllHugeEnvironmentsOfAnotherUser(String user) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root changes its user");
        ProcessBuilder huge = new ProcessBuilder("setpriv", user, "sh", "-p", "-c", "echo; read x");
        huge.environment().putAll(Map.of(VARIABLE, "huge", "X", "x".repeat(100_000)));
        List<Process> all = new ArrayList<>();
        try {
            while (all.size() < 12) {
                all.add(0, huge.start());
                assertThat(all.get(0).getInputStream().read()).isEqualTo('\n');
            }

            assertThat(new HostProcesses(VARIABLE, warnings::add).marked("huge"))
                    .hasSizeBetween(1, 6);
            assertThat(HostProcesses.sweep(VARIABLE, "hug", _ -> true)).isTrue();
            await().atMost(30, SECONDS).until(() -> all.stream().noneMatch(Process::isAlive));
        } finally {
            all.forEach(Process::destroy);
        }
    }

    /** The environment of such a process blocks its reader, as a pipe does. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aProcessOfAnotherUserThatHangsHoldsNoSearchUp(@TempDir Path all) throws Exception {
        Path pipe = Files.createDirectory(all.resolve("1")).resolve("environ");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        HostProcesses processes = new HostProcesses(
                VARIABLE, warnings::add, new HostProcesses.Search(all, Optional.of(-1), VARIABLE, warnings::add));

        assertThat(processes.marked("one")).isEmpty();
        assertThat(processes.marked("two")).isEmpty();
        assertThat(warnings).singleElement().asString().contains("one may hang");

        Files.writeString(pipe, ""); // Ends the read. Without a reader, this would wait.
    }

    /** The kernel shows no environment while a process starts another program. */
    @Test
    void aProcessThatStartsOneProgramAfterAnotherIsAlwaysFound() throws IOException {
        String again = "exec /bin/sh -c \"$0\" \"$0\"";
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", again, again);
        String mark = "again-" + SELF.pid();
        builder.environment().put(VARIABLE, mark);
        HostProcesses processes = new HostProcesses(VARIABLE, warnings::add);

        Process process = builder.start();
        try {
            for (int search = 0; search < 100; search++) {
                assertThat(processes.marked(mark)).as("search %d", search).hasSize(1);
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
