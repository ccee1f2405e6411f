package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kernel serves no address longer than its lease, whatever becomes of the driver. */
@NeedsNamespaces
class KernelLeaseTest {
    private static final String SHORT_LEASE = "Leases must end within milliseconds.";
    private static final Duration LEASE = Duration.ofMillis(800);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Path folder = fixture.folder();

    @Test
    @RunsAlone(SHORT_LEASE)
    void aKernelLeaseIsRenewedWithoutAGapAndLeavesNothingBehind() {
        DriverSession driver = fixture.driver();
        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        long from = System.nanoTime();

        for (int renewal = 0; renewal < 20; renewal++) {
            end = driver.renew("ip", LEASE);
            fixture.lab().timeline().staysAsItIs(LEASE.dividedBy(8));
        }

        // Longer than a lease: without the renewals there would have been none for most of it.
        assertThat(fixture.lab().answers().longestSilence(ADDRESS, from, System.nanoTime()))
                .isLessThan(LEASE.dividedBy(2));
        assertThat(driver.ask("down ip %s %s".formatted(ADDRESS, GUARDED))).isEqualTo("ok");
        assertThat(driver.ask("clock")).startsWith("ok ");
        // A guard that was left behind would silence an address that the administrator adds.
        fixture.host().namespace().ip("address", "add", ADDRESS, "dev", Host.INTERFACE);
        assertThat(fixture.lab().answers().awaitFrom(ADDRESS, "one", end, DriverSession.TIMEOUT))
                .as("an answer after the end of the last lease")
                .isPresent();
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    /** The kernel may carry out a renewal between two rules that one packet passes. */
    @Test
    void noPacketIsDroppedDuringARenewal() throws IOException {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        CompletableFuture<Void> renewals = CompletableFuture.runAsync(() -> {
            for (int renewal = 0; renewal < 1000; renewal++) {
                long ignored = driver.renew("ip", LONG);
            }
        });

        try (DatagramSocket socket =
                fixture.host().namespace().call(() -> new DatagramSocket(new InetSocketAddress(ADDRESS, 0)))) {
            socket.setSoTimeout((int) DriverSession.TIMEOUT.toMillis());
            DatagramPacket packet = new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress());
            // After a drop, send or receive throws.
            while (!renewals.isDone()) {
                socket.send(packet);
                socket.receive(packet);
            }
        } finally {
            renewals.join();
        }
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void anAliveForWhichTheLeaseIsTooShortHasNotFailedButFoundNone() {
        DriverSession driver = fixture.driver();
        double shows = Double.parseDouble(driver.ask("clock").substring("ok ".length()));
        driver.say("renew ip %.3f".formatted(shows + 15), "7 " + ALIVE);

        String answer = driver.next();
        if (answer.startsWith("refused renew ip too late")) { // On a machine that is busy.
            answer = driver.next();
        }
        assertThat(answer).startsWith("7 unleased the lease ").endsWith(" has ended");
        assertThat(fixture.addresses()).isEmpty();
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
    }

    @Test
    void aKernelLeaseNeedsADriverLeaseAndAReachableInterface() {
        DriverSession driver = fixture.driver();

        assertThat(driver.ask(ALIVE)).isEqualTo("failed kernel_lease of ip: renew its lease first");
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask("alive ip 192.168.0.2" + " {\"interface\": \"lo0\", \"kernel_lease\": true}"))
                .isEqualTo("failed kernel_lease of ip: no packet of another host passes the interface lo:"
                        + " choose another");

        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @RunsAlone(SHORT_LEASE)
    void anInterfaceIsGuardedUnderAnotherName(boolean renamedMeanwhile) {
        Netns host = fixture.host().namespace();
        host.ip("link", "property", "add", "dev", Host.INTERFACE, "altname", "front0");
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", LONG);
        String config = GUARDED.replace(Host.INTERFACE, "front0");
        assertThat(driver.ask("alive ip " + ADDRESS + " " + config)).isEqualTo("ok");
        if (renamedMeanwhile) {
            host.ip("link", "set", Host.INTERFACE, "down");
            host.ip("link", "set", Host.INTERFACE, "name", "front1");
            host.ip("link", "set", "front1", "up");
            unused = driver.renew("ip", LONG);
        }
        fixture.awaitAnswer();

        unused = killedUnderALease(driver);
    }

    /** Kills the driver, and waits until the kernel has ended its lease. Returns when that was. */
    private long killedUnderALease(DriverSession driver) {
        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);
        assertThat(driver.exitCode()).isNotZero();
        fixture.assertNobodyIsServedAfter(end);
        return end;
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void aDriverThatIsKilledServesNobodyLongerThanItsLease() {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();

        long end = killedUnderALease(driver);

        assertThat(fixture.lab().answers().between(ADDRESS, end - LEASE.toNanos() / 4, end))
                .as("answers until shortly before the end")
                .isNotEmpty();
        assertThat(fixture.addresses()).containsExactly(ADDRESS + "/32");

        DriverSession next = fixture.driver();
        assertThat(fixture.addresses()).isEmpty();
        next.hangUp();
        assertThat(next.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    /**
     * A renewal asks for the generation, and then takes six steps for each timer: two readings of the counters, two
     * frames, and two more readings. These are the steps before which the first frame for each timer is ready.
     */
    @ParameterizedTest
    @ValueSource(ints = {4, 10})
    @RunsAlone(SHORT_LEASE)
    void aRenewalThatStoodStillOnItsWayComesIntoForceNowhere(int step) throws IOException {
        assertHarmlessPauseBefore(step);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 6, 7, 8, 9, 11, 12, 13, 14})
    @RunsAlone(SHORT_LEASE)
    @Tag("extras")
    void soDoesOneThatStoodStillBetweenAnyOtherSteps(int step) throws IOException {
        assertHarmlessPauseBefore(step);
    }

    /**
     * When the driver continues, the lease is over. It is killed before it can release the address, so that only the
     * kernel can stop clients from being served.
     */
    private void assertHarmlessPauseBefore(int step) throws IOException {
        DriverSession driver = withFault("PausedRenewal", step);

        long end = standsStillUntilTheLeaseIsOver(driver);

        assertThat(driver.exitCode()).isNotZero();
        fixture.assertNobodyIsServedAfter(end);
        assertThat(fixture.addresses()).containsExactly(ADDRESS + "/32");
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void withoutTheLookAtTheClockItWouldComeIntoForce() throws IOException {
        DriverSession driver = withFault("UnnoticedPause", 4);

        long end = standsStillUntilTheLeaseIsOver(driver);

        assertThat(fixture.lab().answers().awaitFrom(ADDRESS, "one", end, DriverSession.TIMEOUT))
                .as("an answer after the end of the lease")
                .isPresent();
    }

    private DriverSession withFault(String name, int argument) {
        DriverSession driver =
                fixture.start(fixture.withFault("helper.driver.PacketFilterFaults$" + name, "" + argument));
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        return driver;
    }

    private long standsStillUntilTheLeaseIsOver(DriverSession driver) throws IOException {
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        unused = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        Files.createFile(folder.resolve("stop"));
        long end = driver.renew("ip", LEASE);
        Path paused = folder.resolve("paused");
        await().atMost(DriverSession.TIMEOUT).until(() -> Files.exists(paused));
        await().atMost(DriverSession.TIMEOUT).until(() -> System.nanoTime() > end + DriverFixture.TOLERANCE.toNanos());
        Files.delete(paused);
        return end;
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void aLeaseThatIsOverIsNotHeldUpByAnotherSystemsLease() {
        DriverSession driver = fixture.driver();
        long end = driver.renew("ip", LEASE);
        var _ = driver.renew("other", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.2 " + GUARDED)).isEqualTo("ok");
        fixture.awaitAnswer();

        driver.signal(Daemon.STOP);

        fixture.assertNobodyIsServedAfter(end);
        driver.signal(Daemon.CONTINUE);
        assertThat(driver.next()).isEqualTo("released ip");
        assertThat(fixture.addresses()).containsExactly("192.168.0.2/32");
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void theRenewalOfAnotherSystemDoesNotLengthenALease() {
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", LONG);
        unused = driver.renew("other", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.2 " + GUARDED)).isEqualTo("ok");
        fixture.awaitAnswer();

        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        unused = driver.renew("other", LONG);
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);

        fixture.assertNobodyIsServedAfter(end);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nft flush ruleset",
                "nft flush table $table",
                "nft add table $table '{ flags dormant; }'",
                "nft insert rule $table incoming accept; nft insert rule $table outgoing accept",
                "saved=$(nft --terse list ruleset); nft flush ruleset; echo \"$saved\" | nft -f -"
            })
    @RunsAlone(SHORT_LEASE)
    void rulesThatSomebodyChangedAreThereAgainWithTheNextRenewal(String change) {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.host().namespace().run("sh", "-ec", "table=$(nft list tables | grep -o 'inet .*_leases.*'); " + change);
        fixture.awaitAnswer();

        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);

        fixture.assertNobodyIsServedAfter(end);
        assertThat(fixture.driver().ask("clock")).startsWith("ok ");
        assertThat(fixture.addresses()).as("after the start of the next driver").isEmpty();
    }

    /** After a refusal the driver makes its tables anew, and the kernel refuses to fill those. */
    @Test
    @RunsAlone(SHORT_LEASE)
    void aKernelWithoutMemoryForARenewalStillEndsTheLease() throws IOException {
        Path full = folder.resolve("full");
        DriverSession driver = withFault("NoMemory", 0);
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");

        Files.createFile(full);
        unused = driver.renew("ip", LONG);
        assertThat(driver.next()).startsWith("refused renew ip no kernel lease: ");
        driver.signal(Netns.KILL);

        fixture.assertNobodyIsServedAfter(end);
    }

    @Test
    void aRestoredRestrictionThatCannotBeLiftedAtOnceIsLiftedByTheNextRenewal() throws IOException {
        DriverSession driver = withFault("NoMemoryOnce", 0);
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.host().namespace().run("nft", """
                table ip flip_00000000_linger {
                    set lingering { type ipv4_addr; elements = { %s }; }
                    chain in { type filter hook input priority 0; ip daddr @lingering drop; }
                }
                """.formatted(ADDRESS));
        Path full = Files.createFile(folder.resolve("full"));

        for (int i = 0; i < 2; i++) {
            unused = driver.renew("ip", LONG);
            assertThat(driver.ask("clock")).startsWith("ok ");
        }

        assertThat(full).doesNotExist();
        fixture.awaitAnswer();
    }

    @Test
    void neitherARenewalNorTheEndOfALeaseWaitsForTheLockOfNftables() throws IOException {
        DriverSession driver = withFault("Locked", 0);
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        Path locked = Files.createFile(folder.resolve("locked"));

        unused = driver.renew("ip", Duration.ofSeconds(2));
        assertThat(driver.ask("clock")).startsWith("ok ");

        assertThat(driver.next()).isEqualTo("released ip");
        assertThat(fixture.addresses()).isEmpty();
        Files.delete(locked);
    }

    @Test
    void theEndOfOneLeaseDoesNotMakeTheNextOneWaitForThatLock() throws IOException {
        DriverSession driver = withFault("Locked", 0);
        long unused = driver.renew("ip", LONG);
        unused = driver.renew("other", LONG.multipliedBy(2));
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.2 " + GUARDED)).isEqualTo("ok");
        Path locked = Files.createFile(folder.resolve("locked"));

        unused = driver.renew("ip", Duration.ofSeconds(2));
        unused = driver.renew("other", Duration.ofSeconds(3));

        assertThat(List.of(driver.next(), driver.next())).containsExactlyInAnyOrder("released ip", "released other");
        assertThat(fixture.addresses()).isEmpty();
        Files.delete(locked);
    }

    @Test
    void aRenewalRestoresTheSetOfItsAddresses() {
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        String table = fixture.rules().replaceAll("(?s).*?table (inet \\S+_leases2?) .*", "$1");
        fixture.host().namespace().run("nft", "flush set " + table + " slot0_4");

        unused = driver.renew("ip", LONG);

        assertThat(driver.ask("clock")).startsWith("ok ");
        fixture.awaitAnswer();
    }

    @Test
    void aChangeOfOtherTablesDoesNotMakeTheRulesAnew() throws IOException {
        DriverSession driver = fixture.start(fixture.withNftThatMayHang());
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        Files.createFile(folder.resolve("hang")); // A renewal that needs nft is now refused.

        fixture.host().namespace().run("nft", "add table netdev t; add chain netdev t c; add rule netdev t c drop");
        unused = driver.renew("ip", LONG);

        assertThat(driver.ask("clock")).startsWith("ok ");
        fixture.awaitAnswer();
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void aReleaseAfterAFlushLeavesTheOtherAddressesGuarded() {
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        assertThat(driver.ask("alive ip 192.168.0.2 " + GUARDED)).isEqualTo("ok");
        fixture.host().namespace().run("nft", "flush", "ruleset");

        assertThat(driver.ask("down ip 192.168.0.2 " + GUARDED)).isEqualTo("ok");

        fixture.awaitAnswer();
        unused = killedUnderALease(driver);
    }

    @Test
    void anAddressThatTheNextDriverCannotRemoveStaysSilentUntilItIsGone() throws IOException {
        DriverSession killed = fixture.driver();
        var _ = killed.renew("ip", LONG);
        assertThat(killed.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        killed.signal(Netns.KILL);
        assertThat(killed.exitCode()).isNotZero();
        Path stuck = Files.createFile(folder.resolve("stuck"));

        DriverSession next = withFault("StuckAddress", 0);

        fixture.assertNobodyIsServedAfter(System.nanoTime());
        assertThat(fixture.addresses()).containsExactly(ADDRESS + "/32");
        Files.delete(stuck);
        assertThat(next.ask(ALIVE.replace("alive", "down"))).isEqualTo("ok");
        next.hangUp();
        assertThat(next.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    @Test
    void theDriverAndItsGarbageCollectorHaveAHighPriority() {
        assumeThat(Command.run("nice", "-n", "-40", "nice").strip())
                .as("CAP_SYS_NICE")
                .isEqualTo("-20");
        DriverSession driver = fixture.driver();

        // The nice value is the 17th field after the name of a thread.
        String values = Command.run(
                "sh",
                "-c",
                "sed -nE 's/.*(java|VM Thread). //p' /proc/$0/task/*/stat 2>/dev/null | cut -d' ' -f17",
                "" + driver.pid());

        assertThat(values.lines()).containsOnly("-15");
    }

    @Test
    void aStandbyNeedsNoNftForATakeover() throws IOException {
        DriverSession driver = fixture.start(fixture.withNftThatMayHang());
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        Files.createFile(folder.resolve("hang"));
        var _ = driver.renew("ip", LONG);

        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        assertThat(driver.ask(ALIVE.replace("alive", "down"))).isEqualTo("ok");
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");

        fixture.awaitAnswer();
    }

    @Test
    @RunsAlone(SHORT_LEASE)
    void aStandbyWhoseRulesWereFlushedMakesAllOfThemAgain() throws IOException {
        DriverSession driver = withFault("PausedRemoval", 0);
        fixture.host().namespace().run("nft", "flush", "ruleset");
        long unused = driver.renew("ip", LONG);

        assertThat(driver.ask(ALIVE)).isEqualTo("ok");

        fixture.awaitAnswer();
        fixture.whileRemoving(
                driver, ALIVE.replace("alive", "down"), () -> fixture.assertNobodyIsServedAfter(System.nanoTime()));
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        unused = killedUnderALease(driver);
    }

    @Test
    void anAddressStaysIfItsFlushedRulesCannotBeMadeAgainAtOnce() throws IOException {
        DriverSession driver = fixture.start(fixture.withNftThatMayHang());
        assertThat(driver.next()).startsWith("hello ");
        long unused = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        long end = driver.renew("ip", Duration.ofSeconds(2));
        assertThat(driver.ask("clock")).startsWith("ok ");
        Files.createFile(folder.resolve("hang"));
        fixture.host().namespace().run("nft", "flush", "ruleset");

        unused = driver.renew("ip", LONG);

        assertThat(driver.next()).startsWith("refused renew ip no kernel lease: ");
        await().atMost(DriverSession.TIMEOUT).until(() -> System.nanoTime() > end + LEASE.toNanos());
        fixture.awaitAnswer();
    }

    @Test
    void twoDriversOnOneHostLeaveEachOtherAlone() {
        DriverSession one = fixture.driver();
        DriverSession other = DriverSession.start(fixture.host(), folder.resolve("other.lock"), Map.of());
        assertThat(other.next()).startsWith("hello 1 ");
        for (DriverSession each : List.of(one, other)) {
            var _ = each.renew("ip", LONG);
        }
        assertThat(one.ask(ALIVE)).isEqualTo("ok");
        assertThat(other.ask("alive ip 192.168.0.2 " + GUARDED)).isEqualTo("ok");

        other.hangUp();
        assertThat(other.exitCode()).isZero();

        assertThat(fixture.addresses()).containsExactly(ADDRESS + "/32");
        fixture.awaitAnswer();
        one.hangUp();
        assertThat(one.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    @Test
    void anNftThatHangsAtTheStartLeavesNoAddressUnprotected() throws IOException {
        Map<String, String> environment = fixture.withNftThatMayHang();
        Path hang = Files.createFile(folder.resolve("hang"));

        DriverSession driver = fixture.start(environment);
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).startsWith("failed no kernel lease: ");
        assertThat(fixture.addresses()).isEmpty();
        Files.delete(hang);
        // On a machine that is busy the one that was killed is not gone at once.
        await().atMost(DriverSession.TIMEOUT).until(() -> driver.ask(ALIVE).equals("ok"));
        fixture.awaitAnswer();
    }

    /** Meanwhile another address of the system has a lease. */
    @Test
    @RunsAlone(SHORT_LEASE)
    void aSuspendedAddressIsSilentAndLosesItsConnectionsAfterTenSeconds() throws IOException {
        String address = "192.168.0.2";
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", Duration.ofMinutes(1));
        assertThat(driver.ask("alive ip %s %s".formatted(address, DriverFixture.GUARDED)))
                .isEqualTo("ok");
        try (ServerSocket listener = fixture.host().namespace().call(() -> new ServerSocket(7000));
                Socket client = fixture.lab().hosts().client().namespace().call(() -> new Socket(address, 7000));
                Socket server = listener.accept()) {
            long end = driver.renew("ip", Duration.ofMillis(500));
            assertThat(driver.next()).isEqualTo("released ip");
            assertThat(driver.ask("suspend ip %s %s".formatted(address, DriverFixture.GUARDED)))
                    .isEqualTo("ok");
            unused = driver.renew("ip", Duration.ofMinutes(1));
            assertThat(driver.ask("alive ip 192.168.0.1 " + DriverFixture.GUARDED))
                    .isEqualTo("ok");

            server.getOutputStream().write(1);

            server.setSoTimeout((int) ClusterExtension.TIMEOUT.toMillis());
            assertThatThrownBy(() -> server.getInputStream().read()).isInstanceOf(SocketException.class);
            assertThat(Duration.ofNanos(System.nanoTime() - end)).isGreaterThan(Duration.ofSeconds(9));
            assertThat(client.getInputStream().available()).isZero();
        }
    }

    /** After a flush of the packet filter, they would send from an address that another server has. */
    @Test
    @RunsAlone(SHORT_LEASE)
    void connectionsOfIpv6DoNotOutliveTheLease() throws IOException {
        String address = "fd00:90::1";
        Netns outside = fixture.lab().hosts().client().namespace();
        outside.ip("addr", "add", "fd00:90::99/64", "dev", "eth0", "nodad");
        fixture.host().namespace().ip("addr", "add", "fd00:90::98/64", "dev", "eth0", "nodad");
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", Duration.ofMinutes(1));
        assertThat(driver.ask("alive ip %s %s".formatted(address, DriverFixture.GUARDED)))
                .isEqualTo("ok");
        try (ServerSocket listener = fixture.host().namespace().call(() -> new ServerSocket(7000));
                Socket client = outside.call(() -> new Socket(address, 7000));
                Socket server = listener.accept()) {
            assertThat(client.isConnected()).isTrue();
            server.setSoTimeout(5000);

            unused = driver.renew("ip", Duration.ofMillis(500));

            assertThat(driver.next()).isEqualTo("released ip");
            assertThatThrownBy(() -> server.getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }
}
