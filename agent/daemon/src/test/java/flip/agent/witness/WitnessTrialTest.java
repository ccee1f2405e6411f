package flip.agent.witness;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WitnessTrialTest {
    private static final String FILE = """
        {"key": "correct horse battery", "scripts_dir": ".", "witness": {"program": "claim"},
         "servers": {"a": {"ip": "127.0.0.1", "port": 1}, "b": {"ip": "127.0.0.1", "port": 2}}}
        """;

    private static final String CLAIM = "cd \"${0%/*}\"; echo $2 >draft$$; ln draft$$ $1 2>/dev/null; cat $1";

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

        assertThat(Files.readAllLines(folder.resolve("logins"))).hasSize(3 + 2 * StoreTrial.RACES);
    }

    @Test
    void oneSlowLoginMayUseTheTimeOfTheOthers() throws IOException {
        assertThat(failure(
                        "cd \"${0%/*}\"; [ $1 != get ] || exec cat $2; [ -e slow ] || sleep 5.1; touch slow; " + CLAIM))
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

    @Test
    void aStoreThatTestsFirstAndWritesLaterIsRefusedForAChangeAndForANewCluster() throws IOException {
        String program =
                "cd \"${0%/*}\"; [ $1 != get ] || shift; [ ! -e $1 ] || exec cat $1; sleep 0.3; echo $2 | tee $1";

        assertThat(failure(program).orElseThrow()).contains("both of two simultaneous claims");
        assertThat(run(program, WitnessTrial::whyUnsafe).orElseThrow()).contains("both of two simultaneous claims");
    }

    @Test
    void onlyTwoWinnersKeepANewClusterFromForming() throws IOException {
        assertThat(run("echo \"$2\"", WitnessTrial::whyUnsafe)).isPresent();
        assertThat(run("echo 'HTTP 503'; exit 1", WitnessTrial::whyUnsafe)).isEmpty();
        assertThat(run("echo busy", WitnessTrial::whyUnsafe)).isEmpty();
    }

    @Test
    void aRateLimitEndsTheRacesAndRefusesNothing() throws IOException {
        String limit = "case $1 in flip-trial-*-*) echo >>refused; echo 'HTTP 429'; exit 1 ;; esac; ";

        assertThat(failure("cd \"${0%/*}\"; [ $1 != get ] || exec cat $2; " + limit + CLAIM))
                .isEmpty();
        assertThat(Files.readAllLines(folder.resolve("refused"))).hasSize(6);
    }

    private Optional<String> failure(String program) throws IOException {
        return run(program, (trial, next) -> {
            Optional<String> ofPreview = trial.failure(next);
            assertThat(trial.failure(next).isPresent()).isEqualTo(ofPreview.isPresent());
            return ofPreview;
        });
    }

    private Optional<String> run(String program, BiFunction<WitnessTrial, ClusterSpec, Optional<String>> test)
            throws IOException {
        Path script = Files.writeString(folder.resolve("claim"), "#!/bin/sh\n" + program + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Path file = folder.resolve("flip.json");
        Settings settings = ((ReadResult.Accepted)
                        ConfigurationFile.read(FILE, file, new LocalIdSource.Named("a"), false))
                .settings();
        try (ProgramRunner programs = ProgramRunner.ofFile(settings, file)) {
            return test.apply(new WitnessTrial(programs, settings.self()), settings.clusterSpec());
        }
    }
}
