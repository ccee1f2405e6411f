package flip.agent.cli.demo;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.ProcessLauncher;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Processes that end after the demo, even if that is killed. Their standard input ends then. Each first says that it is
 * ready, or what is wrong.
 */
final class ChildProcess {
    private ChildProcess() {}

    static Process start(List<String> command) throws CliException {
        try {
            Process process = ProcessLauncher.helper(command).start();
            String firstLine = process.inputReader().readLine();
            if (!"ready".equals(firstLine)) {
                process.destroyForcibly();
                throw new IOException(firstLine);
            }
            return process;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Ends a process, and waits until it has cleaned up. The line feed tells it that the demo was not killed. */
    static void end(Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write('\n');
        } catch (IOException e) {
            process.destroyForcibly(); // The process has closed its input.
        }
        process.onExit().join();
    }
}
