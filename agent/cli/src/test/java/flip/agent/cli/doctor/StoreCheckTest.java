package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.cli.doctor.Finding.Level;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreCheckTest {
    private static final String FILE = """
        {"key": "correct horse battery", "scripts_dir": ".", "ping_timeout": "20 s", "witness": {"program": "claim"},
         "servers": {"a": {"ip": "127.0.0.1", "port": 1}, "b": {"ip": "127.0.0.1", "port": 2}}}
        """;

    private static final String CLAIM = "cd \"${0%/*}\"; echo $2 >draft$$; ln draft$$ $1 2>/dev/null; cat $1";

    private static final String RECORDS = """
        cd "${0%/*}"
        case $1 in get) exec cat "$2" ;; put) exec cat >"$2" ;; esac
        """;

    @TempDir
    private Path folder;

    @Test
    void aStoreThatKeepsTheFirstClaimPasses() throws IOException {
        List<Finding> findings = check(RECORDS + CLAIM);

        assertThat(findings).extracting(Finding::level).containsOnly(Level.OK);
        assertThat(findings.toString()).contains("each of 20 races").containsPattern("answers in \\d+ ms");
        assertThat(folder).isDirectoryContaining("glob:**/flip-trial-*");
    }

    @Test
    void aStoreThatOverwritesOrFailsDoesNot() throws IOException {
        assertThat(check("echo \"$2\"").toString()).contains("FAIL", "both servers could get the casting vote");
        assertThat(check("echo 'HTTP 403'; exit 1").toString()).contains("FAIL", "claim: HTTP 403");
    }

    @Test
    void aStoreThatTestsFirstAndWritesLaterDoesNot() throws IOException {
        String claim = "[ ! -e $1 ] || exec cat $1; sleep 0.3; echo $2 | tee $1";

        assertThat(check(RECORDS + claim).toString()).contains("FAIL", "both of two simultaneous claims");
    }

    @Test
    void aRateLimitIsOnlyAWarning() throws IOException {
        String limit = "case $1 in flip-trial-*-*) echo 'HTTP 429'; exit 1 ;; esac\n";

        List<Finding> findings = check(RECORDS + limit + CLAIM);

        assertThat(findings).extracting(Finding::level).containsExactly(Level.WARN, Level.OK);
        assertThat(findings.get(0).found()).contains("only 0 of 20 races", "HTTP 429");
    }

    @Test
    void aProgramThatKnowsOnlyClaimsDoesNot() throws IOException {
        assertThat(check(CLAIM).toString())
                .contains("FAIL", "cannot write and read back a handoff record", "`get` and `put`");
    }

    @Test
    void aClaimThatOutlastsHalfALeaseIsAWarning() {
        Finding finding = StoreCheck.timed("claim", Duration.ofMillis(600), Duration.ofSeconds(1));

        assertThat(finding.level()).isEqualTo(Level.WARN);
        assertThat(finding.remedy()).endsWith("ping_timeout to 1800");
    }

    private List<Finding> check(String program) throws IOException {
        Path script = Files.writeString(folder.resolve("claim"), "#!/bin/sh\n" + program + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Path file = folder.resolve("flip.json");
        ReadResult read = ConfigurationFile.read(FILE, file, new LocalIdSource.Named("a"), false);
        return StoreCheck.ofFile(file, ((ReadResult.Accepted) read).settings());
    }
}
