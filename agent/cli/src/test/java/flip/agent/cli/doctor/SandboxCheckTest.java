package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What doctor says about the drop-in hardened.conf. */
class SandboxCheckTest {
    private static final String UNIT = "flip.service";
    private static final String SHIPPED = "LoadState=loaded\nProtectSystem=no\n";
    private static final String HARDENED =
            "LoadState=loaded\nProtectSystem=strict\nStateDirectory=flip\nRuntimeDirectory=flip\n";
    private static final String DRIVER = "\"driver\": \"ip_driver\"";

    @Test
    void theDropInIsMentionedWithoutAWarningWhereOnlyIpDriverRuns() {
        SandboxCheck check = checkOf(DRIVER + ", \"health\": [{\"tcp\": \"127.0.0.1:80\"}]");

        assertThat(check.findings(UNIT, SHIPPED)).singleElement().satisfies(finding -> {
            assertThat(finding.level()).isEqualTo(Finding.Level.OK);
            assertThat(finding.found()).endsWith("/usr/share/flip/hardened.conf");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"alive\": \"ip_up\", \"down\": \"ip_down\"",
                DRIVER + ", \"alive\": \"promote\", \"down\": \"demote\"",
                DRIVER + ", \"health\": [{\"command\": \"check_web\"}]",
                DRIVER + ", \"notify\": \"tell\""
            })
    void theDropInIsNotMentionedBesideAnotherProgram(String system) {
        assertThat(checkOf(system).findings(UNIT, SHIPPED)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ip_driver.sh", "/usr/share/flip/scripts/ip_driver.sh"})
    void theDropInIsMentionedForEachSpellingOfTheDriver(String name) {
        assertThat(checkOf(DRIVER.replace("ip_driver", name)).findings(UNIT, SHIPPED))
                .hasSize(1);
    }

    @Test
    void theDropInIsNotMentionedWithoutAUnitOrWhereItWouldStopTheAgent() {
        assertThat(checkOf(DRIVER).findings(UNIT, "LoadState=not-found\nProtectSystem=no"))
                .isEmpty();
        assertThat(new SandboxCheck(true, List.of(Path.of("/srv/flip"))).findings(UNIT, SHIPPED))
                .isEmpty();
    }

    @Test
    void aHardenedUnitGetsAWarningUntilAFolderElsewhereIsWritable() {
        SandboxCheck check = new SandboxCheck(true, List.of(Path.of("/srv/flip"), Path.of("/run/flip")));

        assertThat(check.findings(UNIT, HARDENED + "ReadWritePaths=/srv/f"))
                .map(Finding::remedy)
                .containsExactly("add ReadWritePaths=/srv/flip with `systemctl edit flip.service`");
        assertThat(check.findings(UNIT, HARDENED + "ReadWritePaths=/opt -/srv"))
                .containsExactly(
                        Finding.ok("sandbox", "flip.service is hardened, so flip's programs can write almost no file"));
    }

    private static SandboxCheck checkOf(String system) {
        String text = """
                {"data_dir": "/var/lib/flip", "admin": {"socket": "/run/flip/flip.sock"}, "key": "only for this test",
                 "servers": {"web1": {"ip": "127.0.0.1", "port": 2200, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {"data": ["10.0.0.50"], "config": {"interface": "eth0"}, %s}}}}
                """.formatted(system);
        ReadResult read =
                ConfigurationFile.read(text, Path.of("/nonexistent/flip.json"), new LocalIdSource.Named("web1"), false);
        assertThat(read).as(read.report()).isInstanceOf(ReadResult.Accepted.class);
        return SandboxCheck.of(((ReadResult.Accepted) read).settings());
    }
}
