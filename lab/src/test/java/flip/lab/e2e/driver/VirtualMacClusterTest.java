package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.DriverFixture.IPV6_ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.VIRTUAL_MAC;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A group with a virtual MAC, behind a router that never learns another one. */
@NeedsNamespaces
class VirtualMacClusterTest {
    private static final List<String> GROUP = List.of(FIRST, IPV6_ADDRESS);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @BeforeEach
    void start() {
        fixture.cluster(
                        List.of("flip", "flip1", "flip2"),
                        List.of(FIRST),
                        hosts -> ClusterFile.documented(hosts, Timings.TOLERANT))
                .driver("ip_driver")
                .policy("stop")
                .with(
                        "ip",
                        "{'config': {'interface': 'eth0', 'mac': '%s', 'announce': {'refresh': '1 s'}}, 'data': [{'group': ['%s'], 'prefer': 'flip1'}]}"
                                .formatted(VIRTUAL_MAC, String.join("', '", GROUP)));
        Netns router = fixture.lab().hosts().client().namespace();
        GROUP.forEach(it -> router.ip("neigh", "replace", it, "lladdr", VIRTUAL_MAC, "dev", Host.INTERFACE));
        fixture.agents().startAll();
        fixture.awaitStatus(
                "flip1",
                status -> status.here("ip", FIRST).equals("alive")
                        && status.problems().isEmpty());
        awaitAnswers("flip1");
    }

    @Test
    void theRouterIsAnsweredAfterTheOwnerHangsAndFlipReleaseRemovesTheLink() {
        Netns former = fixture.host("flip1").namespace();

        former.processes().forEach(it -> Netns.signal(it, Daemon.STOP));

        awaitAnswers("flip");
        assertSilenceOfTheFormerOwner(Duration.ofSeconds(1));
        former.killAll();
        assertThat(former.ip("link")).contains(VIRTUAL_MAC);
        assertThat(fixture.agents().release("flip1")).isZero();
        assertThat(former.ip("link")).doesNotContain(VIRTUAL_MAC);
    }

    /** The addresses expire meanwhile, and the kernel leaves their multicast groups. */
    @Test
    @Tag("long")
    void aKilledOwnerStaysSilentAndItsSuccessorHasNoComplaint() {
        Netns former = fixture.host("flip1").namespace();
        assertThat(fixture.refused("flip", "data", "add", "ip", ClusterExtension.SECOND))
                .contains("could be on two servers");

        former.processes().forEach(it -> Netns.signal(it, Daemon.STOP));
        former.killAll();

        awaitAnswers("flip");
        assertSilenceOfTheFormerOwner(Duration.ofSeconds(15));
        fixture.awaitStatus("flip", status -> status.problems().stream().noneMatch(it -> it.contains("interface")));
        assertThat(fixture.agents().agent("flip").lines(Pattern.compile("WARN.*(192\\.168|fd00)")))
                .isEmpty();
        fixture.agents().start("flip1");
        awaitAnswers("flip1");
        assertThat(fixture.host("flip").namespace().ip("link")).doesNotContain(VIRTUAL_MAC);
    }

    private void awaitAnswers(String server) {
        fixture.awaitAnswer(FIRST, server);
        VirtualMacTest.awaitPing(fixture.lab().hosts().client().namespace(), IPV6_ADDRESS);
    }

    private void assertSilenceOfTheFormerOwner(Duration length) {
        try (Sniffer cable = Sniffer.from(fixture.lab().hosts(), fixture.host("flip1"))) {
            assertThat(cable.awaitFrame(it -> it.isFrom(VIRTUAL_MAC), length)).isEmpty();
        }
    }
}
