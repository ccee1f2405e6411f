package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The driver under a kernel whose answers on netlink are damaged at random. */
@NeedsNamespaces
class DamagedAnswersTest {
    private static final int MIN_FAILURES = 10;
    private static final List<String> ADDRESSES = List.of(ADDRESS, "fd00:90::1");

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final DriverSession driver = fixture.start(fixture.withFault("kernel.DamagingKernel"));

    @Test
    void theDriverLivesOnAndWorksWhenTheDamageStops() throws IOException {
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        var _ = driver.renew("ip", Duration.ofHours(1));
        Path damage = Files.createFile(fixture.folder().resolve("damage"));

        List<String> failures = new ArrayList<>();
        for (int round = 0; round < 500 && failures.size() < MIN_FAILURES; round++) {
            failures.addAll(failuresOf("alive"));
            failures.addAll(failuresOf("down"));
        }
        Files.delete(damage);

        assertThat(failures).hasSizeGreaterThanOrEqualTo(MIN_FAILURES);
        // A socket may still have the rest of a list whose end was forged.
        for (String verb : List.of("alive", "down", "alive")) {
            await().atMost(DriverSession.TIMEOUT).until(() -> failuresOf(verb).isEmpty());
        }
        fixture.awaitAnswer();
        fixture.assertKernelEndsLease(driver);
        var _ = driver.renew("ip", Duration.ofHours(1));
        assertThat(failuresOf("alive")).isEmpty();
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.addresses()).isEmpty();
        assertThat(fixture.rules()).isEmpty();
    }

    private List<String> failuresOf(String verb) {
        List<String> failures = new ArrayList<>();
        for (String address : ADDRESSES) {
            driver.say("7 %s ip %s %s".formatted(verb, address, GUARDED));
            String answer = driver.next();
            while (answer.startsWith("lost ")) {
                answer = driver.next();
            }
            if (!answer.equals("7 ok")) {
                assertThat(answer).startsWith("7 failed ");
                failures.add(answer);
            }
        }
        return failures;
    }
}
