package flip.agent.kernel;

import static flip.agent.kernel.ScriptedNetlink.DONE;
import static flip.agent.kernel.ScriptedNetlink.ack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import flip.agent.kernel.Nftables.AddElements;
import flip.agent.kernel.Nftables.DeleteElements;
import flip.agent.kernel.Nftables.Family;
import flip.agent.kernel.Nftables.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetlinkNftablesTest {
    private static final Table TABLE = new Table(Family.INET, "t");

    private final ScriptedNetlink kernel = new ScriptedNetlink();
    private final Nftables nftables = new NetlinkNftables(kernel);

    NetlinkNftablesTest() throws IOException {}

    @Test
    void thousandsOfElementsAreOneTransactionAndEachHasItsTimeout() throws IOException {
        nftables.commit(List.of(
                new AddElements(TABLE, "s", Collections.nCopies(2500, new byte[20]), Duration.ofNanos(258_900_000))));

        assertThat(kernel.sent).hasSize(1);
        assertThat(kernel.sent.get(0))
                .flatExtracting(message -> message.attributes(4).nested(3).allNested(1))
                .extracting(element -> HexFormat.of().formatHex(element.require(4)))
                .hasSize(2500)
                .containsOnly("0000000000000102");
    }

    @Test
    void aDeletionOfNoElementsFlushesNoSet() throws IOException {
        nftables.commit(List.of(new DeleteElements(TABLE, "s", List.of())));

        assertThat(kernel.sent).isEmpty();
    }

    @Test
    void onlyAMissingSetCountsAsEmpty() throws IOException {
        kernel.alwaysAnswer(ack(ErrnoException.ENOENT));
        assertThat(nftables.elements(TABLE, "s")).isEmpty();

        kernel.alwaysAnswer(ack(ErrnoException.ENOMEM));
        assertThatIOException().isThrownBy(() -> nftables.elements(TABLE, "s"));
    }

    @Test
    void aFingerprintIgnoresOtherTablesAndTheGeneration() throws IOException {
        kernel.alwaysAnswer(entry("t", 1).build(), DONE);
        byte[] before = nftables.fingerprint(TABLE);

        kernel.alwaysAnswer(entry("t", 2).build(), entry("other", 2).build(), DONE);
        assertThat(nftables.fingerprint(TABLE)).isEqualTo(before);

        kernel.alwaysAnswer(entry("t", 1).attribute(2, 1).build(), DONE);
        assertThat(nftables.fingerprint(TABLE)).isNotEqualTo(before);
    }

    @Test
    void damagedListsAreRefused() throws Throwable {
        kernel.alwaysAnswer(
                entry("t", 1)
                        .beginNested(3)
                        .beginNested(1)
                        .beginNested(1)
                        .attribute(1, new byte[] {10, 0, 0, 1})
                        .endNested()
                        .endNested()
                        .endNested()
                        .build(),
                DONE);
        assertThat(nftables.tables()).containsExactly(TABLE);
        assertThat(nftables.elements(TABLE, "s")).containsExactly(new byte[] {10, 0, 0, 1});

        kernel.fuzz(nftables::tables);
        kernel.fuzz(() -> nftables.elements(TABLE, "s").toArray());
        kernel.fuzz(() -> nftables.fingerprint(TABLE));
    }

    private static NetlinkMessage.Builder entry(String table, int generation) {
        return NetlinkMessage.builder(0xa00, 0).u8(1).u8(0).u16(generation).attribute(1, table);
    }
}
