package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.Packages;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the linters of the distributions say. packaging/ has the exceptions, with their reasons. */
@Tag("e2e")
@Tag("long")
class PackageLintTest {
    @Test
    void lintianFindsNoErrorAndNoWarning() {
        assertPasses("lintian", "--fail-on", "error,warning", Packages.deb().toString());
    }

    @Test
    void rpmlintFindsNoError() {
        assertPasses(
                "rpmlint",
                "--config",
                Repository.root().resolve("packaging/rpm/rpmlint.toml").toString(),
                Packages.rpm(Packages.VERSION).toString());
    }

    private static void assertPasses(String... command) {
        Command.Result result = Command.attempt("", Duration.ofMinutes(5), command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
