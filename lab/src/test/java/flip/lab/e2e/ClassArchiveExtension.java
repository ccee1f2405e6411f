package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Suppliers;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Makes the class archive once, before the first agent starts. An agent would make it in the background, and the end of
 * its test would kill that process.
 */
final class ClassArchiveExtension implements BeforeAllCallback {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Supplier<Command.Result> FIRST_START = Suppliers.memoize(ClassArchiveExtension::start);

    @Override
    public void beforeAll(ExtensionContext context) {
        Command.Result result = FIRST_START.get();
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static Command.Result start() {
        String launcher = Repository.launcher().toString();
        return Command.attempt("", TIMEOUT, "env", "FLIP_ARCHIVE=now", launcher, "--version");
    }
}
