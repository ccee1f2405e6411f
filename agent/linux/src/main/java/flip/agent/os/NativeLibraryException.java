package flip.agent.os;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The native library cannot be loaded on this host. The message has the problem, and then the remedy. */
public final class NativeLibraryException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    public NativeLibraryException(String problem, String remedy) {
        this(problem, remedy, null);
    }

    public NativeLibraryException(String problem, String remedy, @Nullable Throwable cause) {
        super(problem + ": " + remedy, cause);
        this.problem = problem;
        this.remedy = remedy;
    }

    public String problem() {
        return problem;
    }

    public String remedy() {
        return remedy;
    }
}
