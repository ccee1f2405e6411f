package flip.agent.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.function.ThrowingSupplier;

/** A kernel with one netlink socket, whose answers a test writes. It never waits. */
final class ScriptedNetlink extends ForwardingKernel {
    static final NetlinkMessage DONE =
            NetlinkMessage.builder(NetlinkMessage.NLMSG_DONE, 0).u32(0).build();
    static final NetlinkMessage INTERRUPTED = DONE.numbered(0, NetlinkMessage.NLM_F_DUMP_INTR);

    /** The messages of each datagram that was sent. */
    final List<List<NetlinkMessage>> sent = new ArrayList<>();

    final Deque<byte[]> queue = new ArrayDeque<>();

    /** The answers to a request. Each gets its sequence number, and is one datagram. */
    Function<NetlinkMessage, List<NetlinkMessage>> answers = request -> List.of(ack(0));

    private UnaryOperator<byte[]> damage = UnaryOperator.identity();
    int socketsOpened;

    ScriptedNetlink() throws IOException {
        super(NativeKernel.load());
    }

    static NetlinkMessage ack(int errno) {
        return NetlinkMessage.builder(NetlinkMessage.NLMSG_ERROR, 0).u32(-errno).build();
    }

    void alwaysAnswer(NetlinkMessage... messages) {
        answers = request -> List.of(messages);
    }

    /** Checks that damaged answers cause only IOExceptions, and that the socket recovers. */
    void fuzz(ThrowingSupplier<?> call) throws Throwable {
        Object expected = call.get();
        Random random = new Random(1);
        int failures = 0;
        for (int round = 0; round < 2000; round++) {
            damage = datagram -> random.nextBoolean() ? DamagingKernel.damage(datagram, random) : datagram;
            try {
                call.get();
            } catch (IOException e) {
                failures++;
            }
            damage = UnaryOperator.identity();
            // Damage may look like the end of a list. The next call then finds the rest.
            var _ = catchThrowable(call::get);
            assertThat(call.get()).isEqualTo(expected);
        }
        assertThat(failures).isPositive();
    }

    @Override
    public int socket(int domain, int type, int protocol) {
        return ++socketsOpened;
    }

    @Override
    public void setsockopt(int fd, int level, int name, byte[] value) throws ErrnoException {
        throw new ErrnoException("setsockopt", ErrnoException.EPERM);
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) {
        try {
            List<NetlinkMessage> requests = NetlinkMessage.decode(datagram);
            sent.add(requests);
            for (NetlinkMessage request : requests) {
                for (NetlinkMessage answer : answers.apply(request)) {
                    queue.add(NetlinkMessage.encode(List.of(answer.numbered(request.sequence(), 0))));
                }
            }
        } catch (ProtocolException e) {
            throw new AssertionError("a damaged request", e);
        }
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) {
        return Optional.ofNullable(queue.poll()).map(damage);
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline) {
        return Set.of();
    }

    @Override
    public void close(int fd) {
        queue.clear();
    }
}
