package flip.agent.helper.scripts;

import com.google.common.base.Throwables;
import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.Signals;
import flip.agent.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The entry point of {@code flip helper scripts LOCK_FILE}. Like flip's other helpers it ignores SIGTERM, SIGINT and
 * SIGHUP, because it has to keep working until the agent has handed everything over. It keeps the agent's priority,
 * which its scripts inherit.
 */
public final class ScriptHelperMain {
    private ScriptHelperMain() {}

    public static void main(String[] arguments) {
        for (String signal : List.of("TERM", "INT", "HUP")) {
            Signals.on(signal, () -> {});
        }
        int exitCode = 1;
        try {
            serve(NativeKernel.load(), arguments);
            exitCode = 0;
        } catch (IOException e) {
            System.err.println("flip helper: " + e.getMessage());
        }
        Runtime.getRuntime().halt(exitCode);
    }

    private static void serve(Kernel kernel, String[] arguments) throws IOException {
        if (arguments.length != 1) {
            throw new IOException("usage: flip helper scripts LOCK_FILE");
        }
        Log bugs = Log.toStandardError(kernel, Log.INTERNAL_ERROR);
        Threads.setFailureHandler(failure -> bugs.warn(Throwables.getStackTraceAsString(failure)));
        LineChannel agent = new LineChannel(kernel, Log.toStandardError(kernel, "scripts"), 0, 1);
        // No script inherits the lock, so a daemon that outlives this process does not block the next one.
        DriverLock lock = DriverLock.open(kernel, Path.of(arguments[0]));
        if (lock.acquire(agent)) {
            new HelperLoop(kernel, agent, new RetryConditions(lock)).run();
        }
    }
}
