package flip.lab.e2e.install;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The drop-in hardened.conf, as far as it can be tested without a running systemd. */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class SandboxTest {
    /** Words of the errors that a sandbox causes. */
    static final Pattern REFUSAL =
            Pattern.compile("(?i)not permitted|permission denied|read-only|family not supported");

    private static final Path UNIT = Repository.root().resolve("packaging/flip.service");
    private static final Path DROP_IN = UNIT.resolveSibling("hardened.conf");
    private static final String CAPABILITIES = "CapabilityBoundingSet=";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void systemdRatesTheExposureBelowFour(@TempDir Path folder) throws IOException {
        Path unit =
                Files.writeString(folder.resolve("flip.service"), Files.readString(UNIT) + Files.readString(DROP_IN));

        String report = Command.run("systemd-analyze", "security", "--offline=true", unit.toString());

        assertThat(report).containsPattern("exposure level for flip.service: [0-3]\\.");
    }

    @Test
    void scriptsMoveAddressesWithTheCapabilitiesOfTheDropIn() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT);

        assertHandover(file);
    }

    @Test
    void aDriverWithAKernelLeaseMovesAddressesWithTheCapabilitiesOfTheDropIn() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        file.system(ClusterFile.SYSTEM).addProperty("kernel_lease", true);

        assertHandover(file);
    }

    private void assertHandover(ClusterFile file) throws IOException {
        file.policy("stop").json().addProperty("key", ClusterKeys.newKey());
        for (String server : file.serverIds()) {
            start(server);
        }
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");

        fixture.agents().agent("flip1").signal(Daemon.TERM);

        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.assertNeverOnTwoSince(0);
        for (String server : file.serverIds()) {
            assertThat(fixture.agents().agent(server).lines(REFUSAL)).isEmpty();
        }
    }

    private void start(String server) throws IOException {
        Agents agents = fixture.agents();
        String shell =
                "chmod go= '%s' '%s.json' && set -- setpriv --no-new-privs --inh-caps=-all --bounding-set=-all,%s \"$@\"";
        agents.startAfter(
                server, shell.formatted(agents.dataDir(server), agents.folder().resolve(server), capabilities()));
    }

    /** The capabilities of the drop-in, as setpriv spells them. */
    private static String capabilities() throws IOException {
        List<String> lines = Files.readAllLines(DROP_IN).stream()
                .filter(line -> line.startsWith(CAPABILITIES))
                .toList();
        assertThat(lines).hasSize(1);
        return lines.get(0)
                .substring(CAPABILITIES.length())
                .replace("CAP_", "+")
                .replace(' ', ',')
                .toLowerCase(Locale.ROOT);
    }
}
