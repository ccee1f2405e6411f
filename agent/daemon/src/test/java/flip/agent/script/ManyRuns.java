package flip.agent.script;

import flip.systems.event.RunOutcome;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A process that has as many runs at a time as lower something: {@link ManyRunsTest} limits it. */
final class ManyRuns {
    /** Memory that an agent needs beside its runs, generously estimated. */
    private static final int BALLAST_BYTES = 8 * 1024 * 1024;

    private ManyRuns() {}

    /** Takes the path of a script that prints "up" and waits for a line from a named pipe. */
    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        Path gate = Path.of(arguments[1]);
        byte[] ballast = new byte[BALLAST_BYTES];
        CountDownLatch up = new CountDownLatch(ScriptRunner.MAX_RELEASING);
        List<CompletableFuture<RunOutcome>> ends = new ArrayList<>();
        try (ScriptRunner runner = new ScriptRunner(new ScriptResolver(List.of(folder)));
                RandomAccessFile lines = new RandomAccessFile(gate.toFile(), "rw")) {
            for (int i = 0; i < ScriptRunner.MAX_RELEASING; i++) {
                ScriptRun run = new ScriptRun(
                        i,
                        "wait",
                        List.of(gate.toString()),
                        Map.of(),
                        folder,
                        Duration.ofHours(1),
                        true,
                        ScriptRun.NO_LEASE);
                ends.add(runner.run(run, line -> up.countDown()));
            }
            if (!up.await(2, TimeUnit.MINUTES)) {
                throw new AssertionError(up.getCount() + " of them are not up");
            }
            lines.write("\n".repeat(ScriptRunner.MAX_RELEASING).getBytes(StandardCharsets.US_ASCII));
            for (CompletableFuture<RunOutcome> end : ends) {
                RunOutcome how = end.get(2, TimeUnit.MINUTES);
                if (!(how instanceof RunOutcome.Succeeded)) {
                    throw new AssertionError(how.toString());
                }
            }
        }
        System.out.println(ends.size() + " ran beside " + ballast.length + " bytes");
    }
}
