package flip.agent.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConntrackdTest {
    private static final Path KEEPALIVED = Path.of("/etc/keepalived/keepalived.conf");
    private static final Path CONNTRACKD = Path.of("/etc/conntrackd/conntrackd.conf");

    @ParameterizedTest
    @CsvSource({
        "notify_master \"/usr/local/bin/primary-backup.sh primary\", Stats {, true",
        "notify_master \"/usr/sbin/conntrackd -c\", Stats {, true",
        "notify_master /opt/failover, Sync {, true",
        "notify_master /opt/failover, # Sync {, false",
        "'# notify_master /etc/conntrackd/primary-backup.sh', Stats {, false"
    })
    void onlyRoutersWithConntrackdKeepTheirNat(String line, String conntrackd, boolean keeps) {
        String instance = "vrrp_instance fw {\ninterface eth0\nvirtual_ipaddress { 192.0.2.50 }\n" + line + "\n}";
        HostFiles files = new FakeFiles(Map.of(KEEPALIVED, instance, CONNTRACKD, conntrackd));
        Translation to = new Translation(Path.of("/etc/flip/flip.json"));

        Conntrackd.translate(Preprocessor.run(files, KEEPALIVED, "fw1").lines(), files, to);

        assertThat(to.toJson(Map.of()).contains("\"connections\": \"keep-nat\""))
                .isEqualTo(keeps);
    }

    private record FakeFiles(Map<Path, String> texts) implements HostFiles {
        @Override
        public String read(Path file) {
            return texts.getOrDefault(file, "");
        }

        @Override
        public List<Path> glob(Path pattern) {
            return texts.containsKey(pattern) ? List.of(pattern) : List.of();
        }
    }
}
