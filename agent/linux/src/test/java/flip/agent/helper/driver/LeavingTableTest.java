package flip.agent.helper.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeavingTableTest {
    private static final Set<InetAddress> ADDRESSES = Set.of(InetAddress.getLoopbackAddress());

    private final FakeNftables kernel = new FakeNftables();
    private final LeavingTable table = new LeavingTable(kernel, kernel, "flip_0000000a");

    @Test
    void aHostWithoutTheTableStartsNoProcessForARelease() throws IOException {
        table.drop(ADDRESSES);
        table.lift();

        assertThat(kernel.nftRuns).isZero();
    }

    @Test
    void theTableIsAwakeOnlyDuringARelease() throws IOException {
        table.createWith("", Nft.TIMEOUT);

        table.drop(ADDRESSES);
        assertThat(kernel.awake).hasSize(1);
        table.lift();
        assertThat(kernel.awake).isEmpty();
    }

    @Test
    void aDeletedTableIsMadeAgainOnlyAfterTheRelease() throws IOException {
        table.createWith("", Nft.TIMEOUT);
        kernel.flushRuleset();

        assertThatIOException().isThrownBy(() -> table.drop(ADDRESSES));
        assertThat(kernel.nftRuns).isOne();
        table.lift();

        table.drop(ADDRESSES);
        assertThat(kernel.hasElements()).isTrue();
        table.lift();
        assertThat(kernel.hasElements()).isFalse();
    }
}
