package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DatumName;
import flip.systems.reconciler.ServedAddresses;
import flip.systems.reconciler.ServedAddresses.Evidence;
import flip.systems.reconciler.ServedAddresses.Memory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a server believes that another machine has an address. */
class ServedAddressesTest {
    private static final DatumName SERVED = new DatumName("ip", "10.0.0.50");
    private static final DatumName NEW = new DatumName("ip", "10.0.0.51");
    private static final ImmutableSet<DatumName> BOTH = ImmutableSet.of(SERVED, NEW);
    private static final Witness STORE = new Witness.Store(ImmutableList.of("witness_ssh"));
    private static final long CLUSTER = 7;
    private static final long REVISION = 5;

    @Test
    void aFailoverAsksNobodyAndANewAddressIsAskedAbout() {
        ServedAddresses served = beforeTheRestart();

        assertThat(served.evidenceFor(CLUSTER, SERVED)).isEqualTo(Evidence.NONE);
        assertThat(served.evidenceFor(CLUSTER, NEW)).isEqualTo(Evidence.ARP);
    }

    @Test
    void afterRestartsACacheCannotKeepAServedAddressAway() {
        ServedAddresses withStore = restarted(beforeTheRestart(), REVISION, STORE);
        ServedAddresses withArbiter = restarted(withStore, REVISION, Witness.NONE);

        assertThat(withStore.evidenceFor(CLUSTER, SERVED)).isEqualTo(Evidence.ARP_AND_PING);
        assertThat(withArbiter.evidenceFor(CLUSTER, SERVED)).isEqualTo(Evidence.ARP_AND_PING);
        assertThat(withArbiter.evidenceFor(CLUSTER, NEW)).isEqualTo(Evidence.ARP);
    }

    @Test
    void withTheGatewayAsWitnessEveryAnswerCounts() {
        ServedAddresses served = restarted(beforeTheRestart(), REVISION, new Witness.Gateway("10.0.0.254"));

        assertThat(served.evidenceFor(CLUSTER, SERVED)).isEqualTo(Evidence.ARP);
    }

    @Test
    void aRecoveredClusterHasServedNothing() {
        ServedAddresses served = restarted(beforeTheRestart(), REVISION, STORE);
        assertThat(served.evidenceFor(CLUSTER + 1, SERVED)).isEqualTo(Evidence.ARP);

        served.refresh(CLUSTER + 1, names -> Set.of());

        assertThat(served.evidenceFor(CLUSTER + 1, SERVED)).isEqualTo(Evidence.ARP);
    }

    @ParameterizedTest
    @CsvSource({"-1, ARP", "1, ARP_AND_PING", "2, ARP"})
    void aMissedRevisionEndsTheMemory(long later, Evidence expected) {
        ServedAddresses served = restarted(beforeTheRestart(), REVISION + later, STORE);

        assertThat(served.evidenceFor(CLUSTER, SERVED)).isEqualTo(expected);
    }

    @Test
    void anAddressThatIsRemovedAndAddedAgainIsNew() {
        ServedAddresses served = restarted(beforeTheRestart(), REVISION, STORE);

        served.use(configuration(REVISION + 1, STORE), ImmutableSet.of(NEW));
        served.use(configuration(REVISION + 2, STORE), BOTH);

        assertThat(served.evidenceFor(CLUSTER, SERVED)).isEqualTo(Evidence.ARP);
    }

    private static ServedAddresses beforeTheRestart() {
        ServedAddresses served = new ServedAddresses(Memory.EMPTY);
        served.use(configuration(REVISION, STORE), BOTH);
        served.refresh(CLUSTER, names -> Set.of());
        served.refresh(
                CLUSTER, names -> Sets.intersection(names, Set.of(SERVED)).immutableCopy());
        return served;
    }

    private static ServedAddresses restarted(ServedAddresses before, long revision, Witness witness) {
        ServedAddresses served = new ServedAddresses(before.memory());
        served.use(configuration(revision, witness), BOTH);
        served.refresh(CLUSTER, names -> Set.of());
        return served;
    }

    private static ClusterConfig configuration(long revision, Witness witness) {
        Timing timing =
                new Timing(Duration.ofMillis(250), Duration.ofSeconds(1), Given.TIMING.guard(), Duration.ZERO, 3);
        Roster pair = Roster.of(List.of(Given.server("a"), Given.server("b")));
        return new ClusterConfig(revision, revision, 2, pair, timing, "").with(witness);
    }
}
