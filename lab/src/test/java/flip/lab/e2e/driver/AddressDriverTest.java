package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Behaviour of ip_driver: addresses, leases, its end, and its lock. */
@NeedsNamespaces
class AddressDriverTest {
    /** Time after which the agent ends a driver that waits and says nothing. */
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration SHORT = Duration.ofMillis(1500);
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Path folder = fixture.folder();

    @Test
    void aliveTwiceIsOnceAndDownTwiceIsNone() {
        DriverSession driver = fixture.driver();

        for (String datum : List.of("192.168.0.1", "192.168.0.2/24", "fd00:90::1")) {
            assertThat(driver.ask("alive ip %s %s".formatted(datum, ON_ETH0))).isEqualTo("ok");
            assertThat(driver.ask("alive ip %s %s".formatted(datum, ON_ETH0))).isEqualTo("ok");
        }
        assertThat(fixture.addresses()).containsExactlyInAnyOrder("192.168.0.1/32", "192.168.0.2/24", "fd00:90::1/128");
        fixture.awaitAnswer();

        for (String datum : List.of("192.168.0.1", "192.168.0.2/24", "fd00:90::1")) {
            assertThat(driver.ask("down ip %s %s".formatted(datum, ON_ETH0))).isEqualTo("ok");
            assertThat(driver.ask("down ip %s %s".formatted(datum, ON_ETH0))).isEqualTo("ok");
        }
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void everyOtherPrefixOfAnAddressGoesAlsoOfOneThatIsNotHeld() {
        DriverSession driver = fixture.driver();
        for (String each : List.of("192.168.0.1/24", "192.168.0.1/16", "192.168.0.2/30")) {
            fixture.host().namespace().ip("addr", "add", each, "dev", "eth0");
        }

        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        assertThat(driver.ask("down ip 192.168.0.2 " + ON_ETH0)).isEqualTo("ok");

        assertThat(fixture.addresses()).containsExactly("192.168.0.1/32");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "alive ip x {\"interface\":\"eth0\"} | \"x\" is not an IPv4 or IPv6 address:"
                        + " correct it in the system's \"data\"",
                "alive ip 10.0.0.9/33 {\"interface\":\"eth0\"} | \"33\" is not a prefix of the"
                        + " address 10.0.0.9: it must be 1 to 32, in \"data\" or as \"prefix\" in"
                        + " the config",
                "alive ip 10.0.0.9 {\"interface\":\"eth0\",\"routes\":\"default by 10.0.0.1\"} |"
                        + " \"default by 10.0.0.1\" is not a route: correct \"routes\" in the config"
                        + " of system \"ip\", such as \"default via 192.0.2.1\"",
                "alive ip 10.0.0.9 {\"interface\":\"eth0\",\"routes\":\"10.9.0.0/24/%p via 10.9.0.1\"} |"
                        + " \"10.9.0.0/24/%p via 10.9.0.1\" is not a route: correct \"routes\" in the"
                        + " config of system \"ip\", such as \"default via 192.0.2.1\"",
                "alive ip 10.0.0.9 {} | no interface is given: add \"interface\" to the config of" + " system \"ip\"",
                "alive my%20ip 10.0.0.9 {\"interface\":\"eth7\"} | this host has no interface"
                        + " \"eth7\": correct \"interface\" in the config of system \"my ip\" (or"
                        + " for this server alone, in servers.ID.config)",
                "alive ip 10.0.0.9 {\"interface\":\"eth0\" | the config of system \"ip\" is not a JSON object",
                "alive ip 10.0.0.9 | SYSTEM DATUM CONFIG_JSON is missing",
                "sing | no such request",
                "will 10.0.0.9 2200 | a will is ADDRESS PORT HEX for each receiver",
                "will 10.0.0.9 2200 abc | the datagram for 10.0.0.9 is not 1 to 2048 bytes in hex"
            })
    void anImpossibleRequestIsRefusedInOneSentence(String request, String reason) {
        DriverSession driver = fixture.driver();

        assertThat(driver.ask(request)).isEqualTo("failed " + reason);

        assertThat(driver.ask("down ip 10.0.0.9 " + ON_ETH0)).isEqualTo("ok");
    }

    @Test
    void anAddressIsHeldForOneDatumOnly() {
        DriverSession driver = fixture.driver();

        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.1 " + ON_ETH0))
                .isEqualTo("failed 192.168.0.1 on eth0 is held as ip 192.168.0.1");
        assertThat(driver.ask("down other 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");

        assertThat(fixture.addresses()).containsExactly("192.168.0.1/32");
    }

    @Test
    void anAddressMovesToItsNewInterface() {
        DriverSession driver = fixture.driver();

        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        assertThat(driver.ask("alive ip 192.168.0.1 {\"interface\":\"lo0\"}")).isEqualTo("ok");

        assertThat(fixture.addresses()).isEmpty();
        assertThat(fixture.host().namespace().ip("-o", "addr", "show", "dev", "lo"))
                .contains("192.168.0.1/32");
    }

    @Test
    void aLeaseThatIsNotRenewedEndsByItself() {
        DriverSession driver = fixture.driver();
        long unused = driver.renew("my%20ip", SHORT);
        assertThat(driver.ask("alive my%20ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.2 " + ON_ETH0)).isEqualTo("ok");
        long renewed = System.nanoTime();
        unused = driver.renew("my%20ip", SHORT.multipliedBy(2));

        assertThat(driver.next()).isEqualTo("released my%20ip");

        assertThat(System.nanoTime() - renewed).isGreaterThan(2 * SHORT.toNanos() - 1_000_000);
        assertThat(fixture.addresses()).containsExactly("192.168.0.2/32");
        assertThat(driver.ask("alive my%20ip 192.168.0.1 " + ON_ETH0))
                .isEqualTo("unleased the lease of my ip has ended");
        unused = driver.renew("my%20ip", LONG);
        assertThat(driver.ask("alive my%20ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
    }

    /** Another program may keep the packet filter locked for longer than the guard. */
    @Test
    void theEndOfALeaseDoesNotWaitForThePacketFilter() throws IOException {
        DriverSession driver = fixture.start(fixture.withFault("helper.driver.LockedPacketFilter"));
        assertThat(driver.next()).startsWith("hello 1 ");
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        Files.createFile(folder.resolve("locked"));

        var _ = driver.renew("ip", SHORT);

        assertThat(driver.next()).isEqualTo("released ip");
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void aRenewalThatComesTooLateIsRefused() {
        DriverSession driver = fixture.driver();

        driver.say("renew ip 1");
        assertThat(driver.next()).startsWith("refused renew ip too late by ");
        driver.say("renew ip 99999999999999");
        assertThat(driver.next()).isEqualTo("refused renew ip longer than a day");
        driver.say("renew ip soon");
        assertThat(driver.next()).isEqualTo("refused renew ip soon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "99999999999999"})
    void anAddressWithoutALeaseIsNotAcquiredAfterARefusedRenewal(String until) {
        DriverSession driver = fixture.driver();

        driver.say("renew ip " + until);
        assertThat(driver.next()).startsWith("refused renew ip ");

        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("unleased the lease of ip has ended");
        assertThat(fixture.addresses()).isEmpty();
        assertThat(driver.ask("alive other 192.168.0.2 " + ON_ETH0)).isEqualTo("ok");
        var _ = driver.renew("ip", LONG);
        driver.say("renew ip " + until); // The lease that there is stays.
        assertThat(driver.next()).startsWith("refused renew ip ");
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
    }

    @Test
    void aDriverThatStoodStillReleasesWhenItWakes() {
        DriverSession driver = fixture.driver();
        long end = driver.renew("ip", SHORT);
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");

        driver.signal(Daemon.STOP);
        await().atMost(DriverSession.TIMEOUT).until(() -> System.nanoTime() > end);
        assertThat(fixture.addresses()).containsExactly("192.168.0.1/32");
        driver.signal(Daemon.CONTINUE);

        assertThat(driver.next()).isEqualTo("released ip");
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void manyAddressesComeTogetherAndGoWithTheAgent() {
        DriverSession driver = fixture.driver();
        List<String> addresses = IntStream.rangeClosed(1, 200)
                .mapToObj(each -> "192.168.1." + each)
                .toList();
        fixture.host().namespace().ip("addr", "add", "192.168.1.7/24", "dev", "eth0");

        driver.say(addresses.stream()
                .map(each -> "7 alive ip %s %s".formatted(each, ON_ETH0))
                .toArray(String[]::new));
        addresses.forEach(each -> assertThat(driver.next()).isEqualTo("7 ok"));
        assertThat(fixture.addresses()).hasSize(200);
        fixture.awaitHeld(addresses.get(199), true);

        long killed = System.nanoTime();
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();

        assertThat(fixture.addresses()).isEmpty();
        addresses.forEach(each -> fixture.awaitHeld(each, false)); // Whoever looks on may be behind.
        assertThat(fixture.lab().timeline().since(killed))
                .filteredOn(change -> !change.present())
                .hasSize(200);
        assertThat(fixture.rules()).isEmpty();
    }

    @Test
    void anAgentThatNoLongerListensKeepsNobodyFromReleasing() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");

        for (int signal : new int[] {Daemon.TERM, 1, 2}) {
            driver.signal(signal);
        }
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void anAddressThatSomebodyRemovesIsToldOfOnce() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");

        fixture.host().namespace().ip("addr", "del", "192.168.0.1/32", "dev", "eth0");

        assertThat(driver.next()).isEqualTo("lost ip 192.168.0.1");
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        fixture.awaitAnswer();
    }

    @Test
    void theNextDriverWaitsForTheFormerOneAndItsChildren() throws IOException {
        DriverSession former = fixture.start(fixture.withNftThatMayHang());
        assertThat(former.next()).startsWith("hello 1 ");
        var _ = former.renew("ip", LONG);
        Files.createFile(folder.resolve("hang"));
        fixture.host().namespace().run("nft", "flush", "ruleset"); // So the alive needs nft.

        former.say("1 alive ip 192.168.0.1 " + DriverFixture.GUARDED);
        List<ProcessHandle> children = awaitChildren(former.pid());
        former.signal(Daemon.STOP); // Else it ends them.

        DriverSession next = fixture.start(Map.of());
        assertThat(next.next()).isEqualTo("waiting " + former.pid());
        former.signal(Netns.KILL);
        assertThat(former.exitCode()).isNotZero();
        next.say("1 clock");
        assertThat(children).allMatch(ProcessHandle::isAlive);
        assertThat(next.nextWithin(SHORT).filter(line -> !line.startsWith("waiting ")))
                .isEmpty();

        children.forEach(ProcessHandle::destroyForcibly);
        assertThat(next.nextNews()).startsWith("hello 1 ");
        assertThat(next.next()).startsWith("1 ok ");
    }

    @Test
    void aFormerHolderOfTheLockIsNotNamed() throws IOException {
        DriverSession driver = fixture.driver();
        Path lock = folder.resolve("driver.lock");
        assertThat(lock).hasContent(Integer.toString(driver.pid()));
        Files.writeString(lock, "1\n");

        assertThat(fixture.start(Map.of()).next()).isEqualTo("waiting 0");
    }

    @Test
    void aLockThatCanOnlyBeReadIsALock() throws IOException {
        Files.writeString(folder.resolve("driver.lock"), "1\n");
        String readOnly = "mount --bind $1 $1 && mount -o remount,bind,ro $1";

        DriverSession first = fixture.startAfter(readOnly);
        assertThat(first.next()).startsWith("hello 1 ");
        DriverSession second = fixture.startAfter(readOnly);
        assertThat(second.next()).isEqualTo("waiting 0");
        first.hangUp();
        assertThat(second.nextNews()).startsWith("hello 1 ");

        assertThat(folder.resolve("driver.lock")).hasContent("1");
    }

    /** An agent ends a driver that says so only once, because that one may hang. */
    @Test
    void aDriverThatWaitsSaysSoAgainAndAgain() {
        DriverSession first = fixture.driver();
        DriverSession second = fixture.start(Map.of());

        for (int times = 0; times < 3; times++) {
            assertThat(second.nextWithin(HELLO_TIMEOUT)).hasValue("waiting " + first.pid());
        }
    }

    @Test
    void aDriverThatWaitsEndsWithItsAgent() {
        DriverSession first = fixture.driver();
        DriverSession second = fixture.start(Map.of());
        assertThat(second.next()).isEqualTo("waiting " + first.pid());

        second.hangUp();

        assertThat(second.exitCode()).isEqualTo(1);
        assertThat(first.ask("clock")).startsWith("ok ");
    }

    private static List<ProcessHandle> awaitChildren(int pid) {
        ProcessHandle parent = ProcessHandle.of(pid).orElseThrow();
        await().atMost(DriverSession.TIMEOUT).until(() -> parent.children().anyMatch(AddressDriverTest::sleeps));
        return parent.descendants().toList();
    }

    private static boolean sleeps(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("sleep");
    }
}
