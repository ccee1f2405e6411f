package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Firewall tools save all rules while an address is held, and restore them at any later time. */
@NeedsNamespaces
class SavedRulesTest {
    private static final Duration LEASE = Duration.ofMillis(800);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();
    private final Path saved = fixture.folder().resolve("saved");
    private final DriverSession driver = fixture.driver();

    @BeforeEach
    void save() throws IOException {
        acquire(driver);
        Files.writeString(saved, DriverFixture.withoutLeases(fixture.rules()));
    }

    @Test
    void theAddressAnswersAfterEachRestoreUntilItsLeaseEnds() {
        host.run("nft", "flush", "ruleset");
        for (int i = 0; i < 3; i++) {
            restore(host);
            assertServedAfterRenewal(driver);
        }

        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);

        fixture.assertNobodyIsServedAfter(end);
    }

    @Test
    void theRulesOfAnotherDriverDoNotSilenceTheAddress() {
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        restore(host);

        try (DriverSession other =
                DriverSession.start(fixture.host(), fixture.folder().resolve("other.lock"), Map.of())) {
            assertThat(other.next()).startsWith("hello 1 ");
            acquire(other);
            restore(host);
            assertServedAfterRenewal(other);
        }
    }

    @Test
    void theRulesOfVersion2LoadAndAreUndone() throws IOException {
        String tag = fixture.rules().replaceAll("(?s).*?(flip_\\p{XDigit}{8})_leases.*", "$1");
        Path sample = Repository.root().resolve("compatibility/2.0/kernel-lease.nft");
        Files.writeString(saved, Files.readString(sample).replace("flip_00000000", tag));
        restore(host);
        // From here on, the old rules silence the address unless the driver undoes them.
        Files.writeString(saved, DriverFixture.withoutLeases(Files.readString(saved)));
        assertServedAfterRenewal(driver);

        for (boolean isFlushed : List.of(false, true)) {
            if (isFlushed) {
                host.run("nft", "flush", "ruleset");
            }
            restore(host);
            assertServedAfterRenewal(driver);
        }
    }

    @Test
    void rulesThatAreSavedAfterTheLeaseHasGrownStillLoad() throws IOException {
        var _ = driver.renew("ip", LONG.multipliedBy(3));
        assertThat(driver.ask("clock")).startsWith("ok ");

        Files.writeString(saved, fixture.rules());

        host.run("unshare", "--net", "nft", "-f", saved.toString());
    }

    @Test
    void aSlowNftStillUndoesARestore() throws IOException {
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        new Tools(fixture.folder()).fake("nft", "sleep 0.3", "PATH=${PATH#*:}", "exec nft \"$@\"");
        DriverSession slow = fixture.start(Map.of("PATH", fixture.folder() + ":" + System.getenv("PATH")));
        assertThat(slow.next()).startsWith("hello 1 ");
        acquire(slow);
        host.run("nft", "flush", "ruleset");
        restore(host);

        await().atMost(DriverSession.TIMEOUT).until(() -> {
            var _ = slow.renew("ip", LONG);
            return slow.nextWithin(Duration.ofMillis(500)).isEmpty();
        });

        fixture.awaitAnswer();
    }

    @Test
    void aHostWithoutTheAddressStillReachesIt() {
        restore(fixture.lab().hosts().client().namespace());

        assertServedAfterRenewal(driver);
    }

    @Test
    void theRulesLoadBeforeTheInterfaceExists() {
        host.run("unshare", "--net", "nft", "-f", saved.toString());

        // Only recent kernels accept a hook on a missing interface.
        assertThat(saved).content().doesNotContain(Host.INTERFACE);
    }

    private void acquire(DriverSession session) {
        var _ = session.renew("ip", LONG);
        assertThat(session.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
    }

    private void restore(Netns where) {
        where.run("nft", "-f", saved.toString());
    }

    private void assertServedAfterRenewal(DriverSession session) {
        var _ = session.renew("ip", LONG);
        assertThat(session.ask("clock")).startsWith("ok ");
        fixture.awaitAnswer();
    }
}
