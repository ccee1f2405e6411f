package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.hooks.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WitnessTrialTest {
    private static final String FILE = """
        {"key": "correct horse battery", "scripts_dir": ".", "witness": {"program": "claim"},
         "servers": {"a": {"ip": "127.0.0.1", "port": 1}, "b": {"ip": "127.0.0.1", "port": 2}}}
        """;

    private static final String CLAIM = "cd \"${0%/*}\"; [ -e \"$1\" ] || echo \"$2\" >\"$1\"; cat \"$1\"";

    @TempDir
    private Path folder;

    @Test
    void aStoreThatKeepsTheFirstClaimPasses() throws IOException {
        assertThat(failure("[ $1 != get ] || exec cat \"${0%/*}/$2\"; " + CLAIM))
                .isEmpty();
    }

    @Test
    void aStoreThatHasJustPassedIsNotAskedAgain() throws IOException {
        failure("cd \"${0%/*}\"; echo >>logins; [ $1 != get ] || exec cat $2; " + CLAIM);

        assertThat(Files.readAllLines(folder.resolve("logins"))).hasSize(3);
    }

    @Test
    void oneSlowLoginMayUseTheTimeOfTheOthers() throws IOException {
        assertThat(failure("cd \"${0%/*}\"; [ $1 != get ] || exec cat $2; [ -e $1 ] || sleep 5.1; " + CLAIM))
                .isEmpty();
    }

    @Test
    void aProgramThatCannotReadDoesNot() throws IOException {
        assertThat(failure(CLAIM).orElseThrow()).contains("`get NAME`");
    }

    @Test
    void aStoreThatOverwritesOrFailsDoesNot() throws IOException {
        assertThat(failure("echo \"$2\"").orElseThrow()).contains("both servers could get the casting vote");
        assertThat(failure("echo 'HTTP 403'; exit 1").orElseThrow()).contains("claim: HTTP 403");
    }

    private Optional<String> failure(String program) throws IOException {
        Path script = Files.writeString(folder.resolve("claim"), "#!/bin/sh\n" + program + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Path file = folder.resolve("flip.json");
        Settings settings = ((ReadResult.Accepted)
                        ConfigurationFile.read(FILE, file, new LocalIdSource.Named("a"), false))
                .settings();
        try (ProgramRunner programs = ProgramRunner.ofFile(settings, file)) {
            WitnessTrial trial = new WitnessTrial(programs, settings.self());
            Optional<String> ofPreview = trial.failure(settings.clusterSpec());
            assertThat(trial.failure(settings.clusterSpec()).isPresent()).isEqualTo(ofPreview.isPresent());
            return ofPreview;
        }
    }
}
