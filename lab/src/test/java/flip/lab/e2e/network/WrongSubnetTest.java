package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Floating IPs on eth0 that lie in the subnet of eth1, or in none. */
@NeedsNamespaces
class WrongSubnetTest {
    private static final String OF_ETH1 = "10.91.0.50";
    private static final String ROUTED = "203.0.113.50";
    private static final String MISPLACED = OF_ETH1 + " is in the subnet of eth1";
    private static final String IN_NONE = ROUTED + " is in no subnet of eth0";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    @Tag("extras")
    void anAddressOfAnotherInterfaceIsRefusedAndOneOfNoneGetsAWarning() {
        serverWithTwoInterfaces();
        fixture.agents().startAll();
        fixture.awaitStatus("flip", status -> status.stateOf("flip").equals("up"));

        assertThat(fixture.refused("flip", "data", "add", OF_ETH1)).containsIgnoringWhitespaces(MISPLACED);
        assertThat(fixture.ask("flip", "data", "add", ROUTED)).contains("warning: " + IN_NONE);
        assertThat(fixture.ask("flip", "data", "add", "--json", "192.168.0.77", "fd00:90::77"))
                .doesNotContain("subnet");
    }

    @Test
    void doctorAndValidateNameBothAndNoClusterFormsWithTheMisplacedOne() {
        ClusterFile file = serverWithTwoInterfaces();
        file.system(ClusterFile.SYSTEM).getAsJsonArray("data").add(OF_ETH1);
        file.system(ClusterFile.SYSTEM).getAsJsonArray("data").add(ROUTED);

        Daemon doctor = fixture.agents().look("flip", "true", "doctor");
        assertThat(doctor.awaitEnd(TIMEOUT)).isTrue();
        assertThat(String.join(" ", doctor.lines()))
                .containsIgnoringWhitespaces("fail address " + MISPLACED, "warn address " + IN_NONE);

        String validate = "%s validate %s 2>&1 || echo refused"
                .formatted(Repository.launcher(), fixture.agents().folder().resolve("flip.json"));
        assertThat(fixture.host("flip").namespace().run("sh", "-c", validate))
                .containsIgnoringWhitespaces(MISPLACED, IN_NONE)
                .endsWith("refused\n");

        fixture.agents().start("flip");
        fixture.awaitLogLine(Pattern.compile(".*refusing to form a new cluster.*" + MISPLACED + ".*"), "flip");
    }

    @Test
    @Tag("extras")
    void initRefusesTheOneAndWarnsOfTheOther() {
        serverWithTwoInterfaces();

        assertThat(init(OF_ETH1)).containsIgnoringWhitespaces(MISPLACED).doesNotContain("is written");
        assertThat(init(ROUTED)).containsIgnoringWhitespaces(IN_NONE, "is written");
    }

    private String init(String address) {
        return fixture.host("flip")
                .namespace()
                .run(
                        "sh",
                        "-c",
                        "%s init a=%s b=10.90.0.99 --witness ssh --address %s --interface eth0 -o %s 2>&1 || true"
                                .formatted(
                                        fixture.command("flip", "status")[0],
                                        fixture.host("flip").ip(),
                                        address,
                                        fixture.agents().folder().resolve("new.json")));
    }

    private ClusterFile serverWithTwoInterfaces() {
        ClusterFile file = fixture.singleServer().driver("ip_driver");
        Netns host = fixture.host("flip").namespace();
        host.ip("link", "add", "eth1", "up", "type", "veth", "peer", "name", "other-end");
        host.ip("address", "add", "10.91.0.1/24", "dev", "eth1");
        // Java's usual parsers turn the destination of this route into an IPv4 address.
        host.ip("-6", "route", "add", "unreachable", "::ffff:0.0.0.0/96");
        return file;
    }
}
