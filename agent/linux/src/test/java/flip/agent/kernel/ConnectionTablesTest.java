package flip.agent.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The wire formats of {@link SockDiag} and {@link Conntrack}, with the numbers of the kernel's headers. */
class ConnectionTablesTest {
    private static final InetSocketAddress SERVER = new InetSocketAddress("10.0.0.50", 80);
    private static final InetSocketAddress CLIENT = new InetSocketAddress("10.0.0.9", 40_000);
    private static final int IPCTNL_MSG_CT_GET = 0x101;
    private static final int IPS_DST_NAT = 0x20;
    private static final int CTA_ID = 12;
    private static final int CTA_ZONE = 18;

    private final ScriptedNetlink kernel = new ScriptedNetlink();

    ConnectionTablesTest() throws IOException {}

    @Test
    void anIpv6SocketThatSpeaksIpv4IsReadAndDestroyedByItsCookie() throws IOException {
        answerWithASocket();

        SockDiag.Connection found = connections().get(0);

        assertThat(found.local()).isEqualTo(SERVER);
        assertThat(found.remote()).isEqualTo(CLIENT);
        assertThat(found.destroyRequest().u8(0)).isEqualTo(Kernel.AF_INET6);
        assertThat(found.destroyRequest().bytes(48, 8)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8);
    }

    @Test
    void onlyTheTranslatedFlowIsDeletedAlthoughAnOldKernelListsAll() throws IOException {
        answerWithFlows(ErrnoException.ENOENT);

        assertThat(deleteTranslated()).containsExactly(new Conntrack.Flow(17, CLIENT, SERVER, IPS_DST_NAT));

        assertThat(kernel.sent.get(1)).hasSize(1);
        Attributes deletion = kernel.sent.get(1).get(0).attributes(4);
        assertThat(deletion.u32(CTA_ID, 0)).isEqualTo(77);
        assertThat(deletion.require(CTA_ZONE)).containsExactly(0, 5);
    }

    @Test
    void aFlowThatTheKernelKeepsIsAFailure() {
        answerWithFlows(ErrnoException.EPERM);

        assertThatThrownBy(this::deleteTranslated).hasMessage("the kernel keeps a connection: Operation not permitted");
    }

    @Test
    void damagedSocketsCauseOnlyIoExceptions() throws Throwable {
        answerWithASocket();
        kernel.fuzz(() -> connections().size());
    }

    @Test
    void damagedFlowsCauseOnlyIoExceptions() throws Throwable {
        answerWithFlows(0);
        kernel.fuzz(this::deleteTranslated);
    }

    private List<SockDiag.Connection> connections() throws IOException {
        List<SockDiag.Connection> found = new ArrayList<>();
        try (SockDiag sockets = new SockDiag(kernel)) {
            sockets.connections(List.of(SERVER.getAddress()), found::add);
        }
        return found;
    }

    private List<Conntrack.Flow> deleteTranslated() throws IOException {
        List<Conntrack.Flow> found = new ArrayList<>();
        new Conntrack(kernel).deleteTranslated(found::add);
        return found;
    }

    private void answerWithASocket() {
        kernel.alwaysAnswer(
                NetlinkMessage.builder(20, 0)
                        .u8(Kernel.AF_INET6)
                        .zeros(3)
                        .bytes(hex("00509c40"))
                        .bytes(hex("00000000000000000000ffff0a000032"))
                        .bytes(hex("00000000000000000000ffff0a000009"))
                        .u32(0)
                        .bytes(hex("0102030405060708"))
                        .zeros(20)
                        .build(),
                ScriptedNetlink.DONE);
    }

    private void answerWithFlows(int deletionError) {
        List<NetlinkMessage> table = List.of(flow(0), flow(IPS_DST_NAT), ScriptedNetlink.DONE);
        kernel.answers =
                request -> request.type() == IPCTNL_MSG_CT_GET ? table : List.of(ScriptedNetlink.ack(deletionError));
    }

    private static NetlinkMessage flow(int status) {
        return NetlinkMessage.builder(0x100, 0)
                .u8(Kernel.AF_INET)
                .zeros(3)
                .beginNested(1) // CTA_TUPLE_ORIG
                .beginNested(1) // CTA_TUPLE_IP
                .attribute(1, hex("0a000009"))
                .attribute(2, hex("0a000032"))
                .endNested()
                .beginNested(2) // CTA_TUPLE_PROTO
                .attribute(1, hex("11"))
                .attribute(2, hex("9c40"))
                .attribute(3, hex("0050"))
                .endNested()
                .endNested()
                .attribute(3, new byte[] {0, 0, 0, (byte) status})
                .attribute(CTA_ID, 77)
                .attribute(CTA_ZONE, hex("0005"))
                .build();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
