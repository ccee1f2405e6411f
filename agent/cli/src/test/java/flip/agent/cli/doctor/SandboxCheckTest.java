package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Warnings about scripts and folders that do not fit the sandbox of the unit. */
class SandboxCheckTest {
    private static final String UNIT = "flip.service";
    private static final String SANDBOX = "ProtectSystem=strict\nStateDirectory=flip\nRuntimeDirectory=flip\n";

    @Test
    void shippedScriptsAndDefaultFoldersFit() {
        SandboxCheck check = new SandboxCheck(
                List.of("ip_up", "ip_down.sh", "ip_driver"),
                List.of(Path.of("/var/lib/flip/web1"), Path.of("/run/flip")));

        assertThat(check.findings(UNIT, SANDBOX)).isEmpty();
    }

    @Test
    void otherScriptsGetAWarningUntilTheirDropInIsThere() {
        SandboxCheck check = new SandboxCheck(List.of("ip_up", "vip_down"), List.of());

        assertThat(check.findings(UNIT, SANDBOX + "DropInPaths=/etc/override.conf"))
                .map(Finding::found)
                .singleElement()
                .asString()
                .endsWith("runs vip_down");
        assertThat(check.findings(UNIT, SANDBOX + "DropInPaths=/etc/own-scripts.conf"))
                .isEmpty();
    }

    @Test
    void aFolderElsewhereGetsAWarningUntilItIsWritable() {
        SandboxCheck check = new SandboxCheck(List.of(), List.of(Path.of("/srv/flip")));

        assertThat(check.findings(UNIT, SANDBOX + "ReadWritePaths=/srv/f"))
                .map(Finding::remedy)
                .containsExactly("add ReadWritePaths=/srv/flip with `systemctl edit flip.service`");
        assertThat(check.findings(UNIT, SANDBOX + "ReadWritePaths=/opt -/srv")).isEmpty();
    }

    @Test
    void aUnitWithoutASandboxFitsEverything() {
        SandboxCheck check = new SandboxCheck(List.of("job"), List.of(Path.of("/srv/flip")));

        assertThat(check.findings(UNIT, "ProtectSystem=no")).isEmpty();
    }
}
