package flip.agent.script;

import flip.agent.config.host.Shebang;
import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reason why an existing script could not be started, in one sentence. */
public final class StartFailure {

    static final String OUT_OF_PROCESSES =
            "the server is out of processes or memory: free some, or raise the limit of the agent";

    private StartFailure() {}

    /** Returns the reason why a program was not started, from the error that was thrown. */
    public static String reason(Throwable failure) {
        if (failure instanceof IOException refused) {
            return String.valueOf(refused.getMessage());
        }
        return failure instanceof OutOfMemoryError ? OUT_OF_PROCESSES : failure.toString();
    }

    public static String sentence(Path script, Path workingDirectory, Exception problem) {
        if (!Files.isDirectory(workingDirectory)) {
            return "script %s cannot be started in the directory %s, which does not exist: create it"
                    .formatted(script, workingDirectory);
        }
        return missingInterpreter(script)
                .orElseGet(() -> "script %s cannot be started: %s".formatted(script, describe(problem)));
    }

    /** Returns the interpreter that is missing. The kernel then says "no such file" of the script. */
    private static Optional<String> missingInterpreter(Path script) {
        String first = Shebang.firstLine(script);
        if (!first.startsWith("#!")) {
            return Optional.empty();
        }
        String interpreter = first.substring(2).strip().split("\\s+", 2)[0];
        if (interpreter.isEmpty() || Files.isExecutable(Path.of(interpreter))) {
            return Optional.empty();
        }
        return Optional.of(
                "script %s asks for interpreter %s, which is not there or not executable: install it or correct the first line"
                        .formatted(script, interpreter));
    }

    private static String describe(Exception problem) {
        String message = String.valueOf(problem.getMessage());
        if (isErrno(message, 7)) {
            return "its arguments and environment are longer than this system takes: make its config shorter";
        }
        if (isErrno(message, 11) || isErrno(message, 12)) {
            return OUT_OF_PROCESSES;
        }
        if (isErrno(message, 13)) {
            return "permission denied: its file system may be mounted noexec, or a parent directory may be"
                    + " closed to user "
                    + System.getProperty("user.name");
        }
        return TextSanitizer.printable(message);
    }

    /** Java writes "error: 7 (Argument list too long)". */
    private static boolean isErrno(String message, int number) {
        return message.contains("error: " + number + " ");
    }
}
