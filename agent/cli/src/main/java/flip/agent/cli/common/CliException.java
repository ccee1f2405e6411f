package flip.agent.cli.common;

/** A command that failed, with a sentence for the operator and the exit code. */
public final class CliException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final boolean retryable;

    public CliException(int exitCode, String line) {
        this(exitCode, line, exitCode == ExitCode.NO_AGENT);
    }

    CliException(int exitCode, String line, boolean retryable) {
        super(line);
        this.exitCode = exitCode;
        this.retryable = retryable;
    }

    /** Returns whether the agent may only be starting. A refused client need not try again. */
    public boolean isRetryable() {
        return retryable;
    }

    public int exitCode() {
        return exitCode;
    }
}
