package flip.lab.e2e.driver;

import static flip.lab.e2e.driver.LateFilterTest.FILTER;
import static flip.lab.e2e.driver.LateFilterTest.RELOAD;
import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A firewall begins to drop the renewals of kernel leases on a server of a running cluster. */
@NeedsNamespaces
class LateFilterClusterTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @BeforeEach
    void startCluster() {
        fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        fixture.agents().startAll();
        fixture.awaitAllUp();
    }

    @Test
    void anOwnerSaysSoAndHandsOverUntilTheFilterIsGone() {
        long begun = System.nanoTime();

        nft("flip1", RELOAD);

        awaitKernelLease("flip1", "none");
        fixture.awaitProblem("flip2", "flip1 has no kernel lease");
        fixture.awaitTable(FLIP_HAS_BOTH);

        nft("flip1", "flush ruleset");

        awaitKernelLease("flip1", "nftables");
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.assertNeverOnTwoSince(begun);
    }

    @Test
    void aStandbyThatHasNeverHeldAnythingSaysSoAndTakesOver() {
        fixture.rebootWithoutAgent("flip1");
        fixture.ask("flip", "drain", "flip1");
        fixture.agents().start("flip1");
        awaitKernelLease("flip1", "nftables");

        nft("flip1", RELOAD);

        awaitKernelLease("flip1", "none");
        fixture.awaitProblem("flip1", "should have a kernel lease");
        fixture.ask("flip", "undrain", "flip1");
        fixture.crash("flip");
        fixture.awaitAnswer(ClusterExtension.SECOND, "flip1");
    }

    @Test
    void theLastServerServesIfTheFilterComesJustAsItMustTakeOver() {
        fixture.crash("flip1");

        nft("flip", FILTER);

        awaitKernelLease("flip", "none");
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitAnswer(ClusterExtension.SECOND, "flip");
    }

    private void nft(String host, String script) {
        fixture.host(host).namespace().run("nft", script);
    }

    private void awaitKernelLease(String host, String word) {
        fixture.awaitStatus(host, it -> it.kernelLease(ClusterFile.SYSTEM).equals(word));
    }
}
