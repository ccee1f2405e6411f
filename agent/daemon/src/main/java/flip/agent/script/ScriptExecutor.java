package flip.agent.script;

import flip.agent.os.ProcessLauncher;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DefaultExecutor;
import org.apache.commons.exec.ExecuteStreamHandler;

/**
 * Executor of Commons Exec for one run: no input, output read by the calling thread, and every exit code accepted. Its
 * watchdog is not used, because it knows only the first process and only TERM.
 */
final class ScriptExecutor extends DefaultExecutor {
    private final Launcher launcher;

    /** Starts the process that was prepared, or refuses to. */
    @FunctionalInterface
    interface Launcher {
        Process start(ProcessBuilder prepared) throws IOException;
    }

    /**
     * Executor for one run.
     *
     * @param reader reads the output to its end
     */
    @SuppressWarnings("deprecation") // The builder cannot build a subclass.
    ScriptExecutor(Launcher launcher, Runnable reader) {
        this.launcher = launcher;
        setExitValues(null);
        setStreamHandler(new Reading(reader));
    }

    @Override
    protected Process launch(CommandLine command, Map<String, String> environment, Path folder) throws IOException {
        ProcessBuilder builder = ProcessLauncher.userProgram(List.of(command.toStrings()))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        builder.environment().putAll(environment);
        return launcher.start(builder);
    }

    /** Reads the output on this thread, instead of the threads that Commons Exec would start. */
    private record Reading(Runnable reader) implements ExecuteStreamHandler {
        @Override
        public void setProcessInputStream(OutputStream nowhere) {}

        @Override
        public void setProcessOutputStream(InputStream empty) {}

        @Override
        public void setProcessErrorStream(InputStream empty) {}

        @Override
        public void start() {
            reader.run();
        }

        @Override
        public void stop() {}
    }
}
