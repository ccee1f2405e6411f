package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator applies settings that cannot work, on the arbiter. */
@NeedsNamespaces
@Tag("extras")
class WrongSettingsTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressesSurviveEachMistake() {
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        long begun = System.nanoTime();

        assertThat(fixture.refused("flip2", "apply", "--yes", withInterface(file, "ens3")))
                .containsPattern("interface ens3, which flip1? does not have");
        assertThat(fixture.refused(
                        "flip2", "apply", "--force", write(file.copy().driver("ip_drivr"))))
                .contains("ip_drivr");

        // This interface exists, so nobody refuses it. But it has no cable.
        for (String host : List.of("flip", "flip1")) {
            fixture.host(host).namespace().ip("link", "add", "card0", "up", "type", "veth", "peer", "name", "plug0");
        }
        Command.Result unplugged = Command.attempt(
                "", ClusterExtension.TIMEOUT, fixture.command("flip2", "apply", "--yes", withInterface(file, "card0")));
        assertThat(unplugged.exitCode()).as(unplugged.output()).isEqualTo(2);
        fixture.awaitProblem("flip2", "flip1 still holds an address or job with its old settings");

        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
        fixture.awaitAnswer(FIRST, "flip1");
    }

    private String withInterface(ClusterFile file, String name) {
        ClusterFile next = file.copy();
        next.system(ClusterFile.SYSTEM).getAsJsonObject("config").addProperty("interface", name);
        return write(next);
    }

    private String write(ClusterFile file) {
        return fixture.script("new.json", file.json().toString(), "rw-------");
    }
}
