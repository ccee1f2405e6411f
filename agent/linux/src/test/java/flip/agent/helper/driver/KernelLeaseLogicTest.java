package flip.agent.helper.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import flip.agent.helper.driver.PacketFilter.Refusal;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Nftables.Family;
import flip.agent.kernel.Nftables.FlushSet;
import flip.agent.kernel.Nftables.Table;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever a driver pauses, fails or dies, the kernel serves no address beyond its lease. */
class KernelLeaseLogicTest {
    private static final String TAG = "flip_0000000a";
    private static final AddressKey ONE = key(2, "10.0.0.1");
    private static final AddressKey TWO = key(2, "10.0.0.2");
    private static final AddressKey SIX = key(2, "fd00::1");
    private static final Refusal EXPIRED = new Refusal("the lease has ended", true);

    /** More than any renewal in these tests has. */
    private static final int STEPS = 48;

    private FakeNftables kernel;
    private KernelLease lease;

    @BeforeEach
    void startStandby() throws IOException {
        kernel = new FakeNftables();
        lease = driver(TAG);
        lease.rebuild(Nft.TIMEOUT);
    }

    /** The clock is read between two steps, so this also pauses just before and after that. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5, 300, 1975, 1990, 5000})
    void noPauseAtAnyStepLengthensALease(int millis) throws IOException {
        for (boolean edited : List.of(false, true)) {
            for (int step = 0; step < STEPS; step++) {
                startOwner(edited);

                Map<String, Refusal> refusals = renewWith(Set.of(step), () -> pause(millis));

                if (millis <= 300) {
                    assertThat(refusals).isEmpty();
                    assertThat(kernel.servedUntil(ONE.address())).isGreaterThan(at(1910));
                }
            }
        }
    }

    /** A failure before a change is a refusal. One after the change is a lost answer. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void noTwoFailuresUnguardAnAddressOrOutlastTheNextRenewal(boolean edited) throws IOException {
        for (int first = 0; first < STEPS; first++) {
            for (int second = first; second < STEPS; second++) {
                startOwner(edited);

                renewWith(Set.copyOf(List.of(first, second)), KernelLeaseLogicTest::fail);

                assertThat(renewWith(Set.of(), () -> {})).isEmpty();
                assertThat(kernel.servedUntil(ONE.address())).isGreaterThan(at(1910));
            }
        }
    }

    /** An order that was not confirmed may wait in a queue, and arrive when the driver has long given it up. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noDelayedOrderLengthensALease(boolean isRebuilt) throws IOException {
        for (int step = 0; step < STEPS; step++) {
            startOwner(false);
            int first = step;

            renewWith(
                    IntStream.range(first, isRebuilt ? first + 1 : STEPS)
                            .boxed()
                            .collect(Collectors.toSet()),
                    KernelLeaseLogicTest::fail);
            pause(1500);
            kernel.deliverDelayed();

            assertThat(kernel.servedUntil(ONE.address())).isLessThanOrEqualTo(at(2000));
            assertThat(kernel.servedUntil(Family.ARP, ONE.address())).isLessThanOrEqualTo(at(2000));
        }
    }

    @Test
    void aRenewalCommitsNothingAndCostsTheSameForAnyNumberOfSystems() {
        Map<AddressKey, String> many = new HashMap<>();
        IntStream.range(0, 1000).forEach(it -> many.put(key(2, "10.1." + it / 256 + "." + it % 256), "s" + it));
        lease.renew(Maps.toMap(many.values(), _ -> at(1000)), many);
        int transactions = kernel.transactions;
        int orders = kernel.orders;

        assertThat(lease.renew(Maps.toMap(many.values(), _ -> at(1250)), Map.of()))
                .isEmpty();

        assertThat(kernel.transactions).isEqualTo(transactions);
        assertThat(kernel.orders - orders).isEqualTo(2);
        assertThat(lease.regroupDue()).isEqualTo(Moment.FOREVER);
        assertServedUntil(key(2, "10.1.3.231"), 1250);
    }

    @Test
    void renewalsThatArriveInPartsLeaveTheirSystemsTogether() {
        lease.renew(Map.of("a", at(1000), "b", at(1000)), Map.of(ONE, "a", TWO, "b"));

        lease.renew(Map.of("a", at(1250), "b", at(1000)), Map.of());
        assertServedUntil(TWO, 1000);
        lease.renew(Map.of("a", at(1250), "b", at(1250)), Map.of());

        assertThat(lease.regroupDue()).isEqualTo(Moment.FOREVER);
        assertServedUntil(ONE, 1250);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void systemsWhoseLeasesComeToDifferAreSeparatedWithoutAGap(boolean isFirstLonger) throws IOException {
        AddressKey longer = isFirstLonger ? ONE : TWO;
        AddressKey shorter = isFirstLonger ? TWO : ONE;
        lease.renew(Map.of("a", at(1000), "b", at(1000)), Map.of(longer, "a", shorter, "b"));
        lease.renew(Map.of("a", at(3000), "b", at(1000)), Map.of());
        assertThat(lease.regroupDue()).isLessThan(at(100));
        kernel.step = () -> {
            assertServedUntil(shorter, 1000);
            assertThat(kernel.servedUntil(longer.address())).isBetween(at(950), at(3000));
        };

        lease.regroup();

        assertServedUntil(longer, 3000);
        assertServedUntil(shorter, 1000);
    }

    @Test
    void moreLeasesThanSlotsEndEarlyButNeverLate() throws IOException {
        Map<String, Moment> ends = new HashMap<>();
        for (int each = 1; each <= 7; each++) {
            ends.put("s" + each, at(8000 - each * 1000));
            lease.renew(ends, Map.of(key(2, "10.0.0." + each), "s" + each));
        }
        kernel.step = () -> IntStream.rangeClosed(1, 7)
                .forEach(it -> assertThat(
                                kernel.servedUntil(key(2, "10.0.0." + it).address()))
                        .isBetween(at(950), at(8000 - it * 1000)));

        lease.regroup();

        kernel.step.run();
    }

    @Test
    void aSuspendedAddressStaysSilentUntilItIsAddedAgain() throws IOException {
        acquire(ONE, TWO);

        lease.silence(List.of(ONE));
        lease.renew(Map.of("ip", at(2000)), Map.of());
        assertThat(kernel.servedUntil(ONE.address())).isEqualTo(Moment.NEVER);
        assertServedUntil(TWO, 2000);

        lease.renew(Map.of("ip", at(2000)), Map.of(ONE, "ip"));
        assertServedUntil(ONE, 2000);
    }

    @Test
    void theLastAddressOfASlotIsSuspendedWithoutATransaction() throws IOException {
        acquire(ONE);
        int transactions = kernel.transactions;

        lease.silence(List.of(ONE));

        assertThat(kernel.transactions).isEqualTo(transactions);
        assertThat(kernel.servedUntil(ONE.address())).isEqualTo(Moment.NEVER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuspendedAddressStaysSilentWhenItsSlotIsUsedAgain(boolean byRegrouping) throws IOException {
        acquire(ONE);
        lease.renew(Map.of("ip", at(1000), "a", at(2000), "b", at(2000)), Map.of(TWO, "a", SIX, "b"));
        lease.silence(List.of(ONE));
        kernel.step = () -> assertThat(kernel.servedUntil(ONE.address())).isEqualTo(Moment.NEVER);

        if (byRegrouping) {
            lease.renew(Map.of("a", at(2000), "b", at(3000)), Map.of());
            lease.regroup();
        } else {
            lease.renew(Map.of("a", at(2000), "b", at(2000), "c", at(3000)), Map.of(key(2, "10.0.0.3"), "c"));
        }

        kernel.step.run();
        assertServedUntil(TWO, 2000);
    }

    @Test
    void anAddressWhoseSuspensionHasEndedIsNotGuardedAgain() throws IOException {
        acquire(ONE);
        lease.silence(List.of(ONE));
        lease.unguard(List.of(ONE));

        acquire(TWO);

        assertThat(lease.readGuarded()).containsExactly(TWO);
    }

    @Test
    void anAddressNeverGetsTheLongerLeaseThatItsSlotHadBefore() throws IOException {
        lease.inherit(List.of(ONE));
        lease.rebuild(Nft.TIMEOUT);
        lease.renew(Map.of("a", at(1005)), Map.of(TWO, "a"));
        kernel.step = () -> assertThat(kernel.servedUntil(ONE.address())).isLessThanOrEqualTo(at(996));

        lease.renew(Map.of("a", at(1005), "b", at(996)), Map.of(ONE, "b"));

        assertServedUntil(ONE, 996);
    }

    private void startOwner(boolean edited) throws IOException {
        startStandby();
        acquire(ONE, SIX);
        if (edited) {
            kernel.editRules();
        }
    }

    /** Renews with a fault at some steps. At each step it checks what a death there would leave. */
    private Map<String, Refusal> renewWith(Set<Integer> steps, FakeNftables.Step fault) {
        Moment end = at(2000);
        AtomicInteger count = new AtomicInteger();
        kernel.step = () -> {
            assertThat(List.of(
                            kernel.servedUntil(ONE.address()),
                            kernel.servedUntil(Family.ARP, ONE.address()),
                            kernel.servedUntil(SIX.address())))
                    .as("at step %s, with faults at %s", count, steps)
                    .noneMatch(until -> until.isAfter(end));
            if (steps.contains(count.getAndIncrement())) {
                fault.run();
            }
        };
        Map<String, Refusal> refusals = lease.renew(Map.of("ip", end), Map.of());
        assertThat(count).hasValueLessThan(STEPS);
        return refusals;
    }

    @Test
    void aRenewalLeavesNoGap() {
        acquire(ONE);
        kernel.step = () -> assertThat(kernel.servedUntil(ONE.address())).isGreaterThan(at(955));

        for (int end = 2000; end < 5000; end += 1000) {
            assertThat(lease.renew(Map.of("ip", at(end)), Map.of())).isEmpty();
            assertServedUntil(ONE, end);
        }
    }

    @Test
    void aHostThatIsAlwaysSlowGetsAShorterLease() {
        kernel.step = () -> pause(20);

        acquire(ONE);

        assertThat(kernel.servedUntil(ONE.address())).isBetween(at(900), at(1000));
    }

    @Test
    void aRenewalCanShortenALease() {
        acquire(ONE);

        lease.renew(Map.of("ip", at(100)), Map.of());

        assertServedUntil(ONE, 100);
    }

    @Test
    void aLeaseThatIsMissingOrNearlyOverIsRefusedAlone() throws IOException {
        Map<String, Refusal> refusals =
                lease.renew(Map.of("long", at(1000), "short", at(10)), Map.of(ONE, "long", TWO, "short", SIX, "none"));

        assertThat(refusals).isEqualTo(Map.of("short", EXPIRED, "none", EXPIRED));
        assertServedUntil(ONE, 1000);
        assertThat(lease.readGuarded()).containsExactly(ONE);
    }

    @Test
    void anAddressOnTwoInterfacesHasTheLongerLeaseAndStaysGuarded() throws IOException {
        AddressKey twin = new AddressKey(3, ONE.address());
        lease.renew(Map.of("a", at(500), "b", at(1000)), Map.of(ONE, "a", twin, "b"));

        lease.unguard(List.of(ONE));

        assertServedUntil(twin, 1000);
        assertThat(lease.readGuarded()).containsExactly(twin);
    }

    @Test
    void anAliveThatFindsItsLeaseOverLeavesNothingGuarded() throws IOException {
        acquire(ONE);
        kernel.step = () -> pause(400);

        assertThat(lease.renew(Map.of("ip", at(1000)), Map.of(TWO, "ip"))).containsValue(EXPIRED);
        lease.unguard(List.of(TWO));

        assertThat(lease.readGuarded()).containsExactly(ONE);
        assertThat(kernel.servedUntil(TWO.address())).isEqualTo(Moment.FOREVER);
    }

    @Test
    void theTablesOutlastTheLastAddressButNotTheDriver() throws IOException {
        for (int round = 0; round < 2; round++) {
            acquire(ONE, SIX);
            lease.unguard(List.of(ONE, SIX));
        }

        assertThat(kernel.nftRuns).isOne();
        assertThat(kernel.hasElements()).isFalse();
        lease.deleteIfIdle();
        assertThat(kernel.tables()).isEmpty();
    }

    @Test
    void tablesThatGuardAnAddressOutlastTheDriver() throws IOException {
        acquire(ONE, SIX);

        lease.deleteIfIdle();

        assertServedUntil(ONE, 1000);
        assertThat(driver(TAG).readGuarded()).containsExactlyInAnyOrder(ONE, SIX);
    }

    @Test
    void aStandbyWhoseTablesWereFlushedMakesThemAgain() {
        kernel.flushRuleset();

        acquire(ONE);

        assertServedUntil(ONE, 1000);
    }

    @Test
    void aStandbyReadsChangedRulesOnlyOnce() {
        kernel.editRules();
        acquire();
        AtomicInteger requests = new AtomicInteger();
        kernel.step = requests::incrementAndGet;

        acquire();

        assertThat(requests).hasValue(0);
    }

    @Test
    void editedTablesAreReplaced() {
        acquire(ONE);
        kernel.editRules();

        acquire();

        assertThat(kernel.tables()).extracting(Table::name).containsOnly(TAG + "_leases2");
    }

    @Test
    void aFailedReleaseIsMadeUpForByTheNextRenewal() throws IOException {
        acquire(ONE, TWO);
        kernel.commit(List.of(new FlushSet(new Table(Family.ARP, TAG + "_leases"), "guarded4")));

        assertThatIOException().isThrownBy(() -> lease.unguard(List.of(TWO)));
        acquire();

        assertThat(lease.readGuarded()).containsExactly(ONE);
        assertThat(kernel.servedUntil(Family.ARP, ONE.address())).isLessThan(at(1000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddressThatASuccessorCannotRemoveStaysSilent(boolean underTheSecondName) throws IOException {
        startOwner(underTheSecondName);
        acquire();
        kernel.step = () -> assertThat(kernel.servedUntil(ONE.address())).isLessThan(at(1000));

        lease = driver(TAG);
        lease.inherit(lease.readGuarded());
        lease.rebuild(Nft.TIMEOUT);
        acquire(TWO);
        lease.unguard(List.of(TWO));
        lease.deleteIfIdle();

        assertThat(lease.readGuarded()).containsExactlyInAnyOrder(ONE, SIX);
    }

    @Test
    void anInheritedAddressCanBeAcquiredWithOrWithoutAKernelLease() throws IOException {
        lease.inherit(List.of(ONE, TWO));
        lease.rebuild(Nft.TIMEOUT);

        acquire(ONE);
        lease.clearCopies(List.of(ONE, TWO));

        assertServedUntil(ONE, 1000);
        assertThat(kernel.servedUntil(TWO.address())).isEqualTo(Moment.FOREVER);
    }

    @Test
    void theTablesOfAnotherDriverLoseOnlyTheAddressesThatAreHeld() throws IOException {
        driver("flip_0000000b").renew(Map.of("ip", at(100)), Map.of(ONE, "ip", TWO, "ip"));
        acquire(ONE);

        lease.clearCopies(List.of(ONE));

        assertServedUntil(ONE, 1000);
        assertServedUntil(TWO, 100);
    }

    @Test
    void rulesThatAStandbyRestoredDoNotSilenceAnAddressWithoutAKernelLease() throws IOException {
        kernel.commit(new LeaseTables(TAG + "_leases", 0).guard(Map.of(ONE, 0)));

        lease.clearCopies(List.of(ONE));

        assertThat(kernel.servedUntil(ONE.address())).isEqualTo(Moment.FOREVER);
    }

    private KernelLease driver(String tag) {
        return new KernelLease(kernel, kernel, kernel, () -> kernel.now, sentence -> {}, tag);
    }

    /** Renews the lease until 1000 ms, with these new addresses. */
    private void acquire(AddressKey... keys) {
        assertThat(lease.renew(Map.of("ip", at(1000)), Maps.toMap(List.of(keys), key -> "ip")))
                .isEmpty();
    }

    /** A lease may end early by the allowance and one step of the timeouts. */
    private void assertServedUntil(AddressKey key, int millis) {
        assertThat(kernel.servedUntil(key.address())).isBetween(at(millis - 4 - Math.max(10, millis / 25)), at(millis));
    }

    private void pause(int millis) {
        kernel.now = kernel.now.plus(Duration.ofMillis(millis));
    }

    private static void fail() throws IOException {
        throw new IOException("no memory");
    }

    private static Moment at(long millis) {
        return new Moment(millis * 1_000_000);
    }

    private static AddressKey key(int index, String address) {
        return new AddressKey(index, InetAddresses.forString(address));
    }
}
