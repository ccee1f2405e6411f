package flip.agent.kernel;

import static flip.agent.kernel.ScriptedNetlink.DONE;
import static flip.agent.kernel.ScriptedNetlink.INTERRUPTED;
import static flip.agent.kernel.ScriptedNetlink.ack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetlinkSocketTest {
    private static final NetlinkMessage REQUEST = message(22);

    private final ScriptedNetlink kernel = new ScriptedNetlink();
    private final NetlinkSocket socket = new NetlinkSocket(kernel, NetlinkSocket.NETLINK_ROUTE);

    NetlinkSocketTest() throws IOException {}

    @Test
    void manyRequestsGoInBatchesAndEachGetsItsOwnError() throws IOException {
        kernel.answers = request -> List.of(message(20), ack(request.type()));

        int[] errors = socket.request(
                IntStream.range(0, 450).mapToObj(NetlinkSocketTest::message).toList());

        assertThat(errors).isEqualTo(IntStream.range(0, 450).toArray());
        assertThat(kernel.sent).extracting(List::size).containsExactly(200, 200, 50);
        assertThat(kernel.socketsOpened).isOne();
    }

    @Test
    void aRequestWithoutAnAnswerIsNoSuccess() {
        kernel.answers = request -> request.sequence() == 1 ? List.of(ack(0), ack(0)) : List.of();

        assertThatIOException()
                .isThrownBy(() -> socket.request(List.of(REQUEST, REQUEST)))
                .withMessageStartingWith("the kernel does not answer");
    }

    /** The kernel may acknowledge each request, and yet fail to commit them. */
    @ParameterizedTest
    @ValueSource(ints = {16, 22})
    void aTransactionFailsWithItsFrameOrWithAnyRequest(int failing) throws IOException {
        kernel.answers = request -> List.of(ack(request.type() == failing ? ErrnoException.ENOMEM : 0));

        assertThat(socket.transact(message(16), List.of(message(20), REQUEST), message(17)))
                .isEqualTo(ErrnoException.ENOMEM);
    }

    @Test
    void aListThatChangedWhileItWasReadIsReadAgain() throws IOException {
        kernel.answers = request -> switch (request.sequence()) {
            case 1 -> List.of(message(20).numbered(0, NetlinkMessage.NLM_F_DUMP_INTR), DONE);
            case 2 -> List.of(message(21), INTERRUPTED);
            default -> List.of(message(22), message(23), DONE);
        };

        assertThat(socket.dump(REQUEST)).extracting(NetlinkMessage::type).containsExactly(22, 23);
    }

    @Test
    void aListThatIsNeverWholeIsNone() {
        kernel.alwaysAnswer(message(20), INTERRUPTED);

        assertThatIOException().isThrownBy(() -> socket.dump(REQUEST)).withMessageContaining("has changed each time");
    }

    @ParameterizedTest
    @ValueSource(ints = {NetlinkMessage.NLMSG_DONE, NetlinkMessage.NLMSG_ERROR})
    void aListThatEndsWithAnErrorIsNone(int type) {
        kernel.alwaysAnswer(
                message(20),
                NetlinkMessage.builder(type, 0).u32(-ErrnoException.EINTR).build());

        assertThatIOException()
                .isThrownBy(() -> socket.dump(REQUEST))
                .withMessage("the kernel does not list: Interrupted system call");
    }

    @Test
    void theRestOfAStoppedListDoesNotReachTheNextOne() throws IOException {
        kernel.alwaysAnswer(message(20), message(21), DONE);

        assertThat(socket.dump(REQUEST, entry -> false)).isEqualTo(NetlinkSocket.DumpResult.STOPPED);

        assertThat(socket.dump(REQUEST)).hasSize(2);
    }

    @Test
    void aFloodOfNotificationsIsReadInPartsAndADamagedOneCountsAsLost() {
        kernel.queue.addAll(Collections.nCopies(201, NetlinkMessage.encode(List.of(REQUEST))));
        kernel.queue.add(new byte[3]);

        assertThat(socket.notifications().messages()).hasSize(200);
        assertThat(socket.notifications().overrun()).isTrue();
        assertThat(socket.notifications().overrun()).isFalse();
    }

    private static NetlinkMessage message(int type) {
        return NetlinkMessage.builder(type, 0).build();
    }
}
