package flip.agent.helper.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.NetlinkSocket;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kernel's list is scripted. The child is real, and copies its requests to a file. */
@Timeout(60)
class ConnectionKillerTest {
    private static final Set<InetAddress> ADDRESSES = Set.of(InetAddresses.forString("fd00::50"));
    private static final int REQUEST_SIZE = 72;

    @TempDir
    private Path folder;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final FakeSockets kernel = new FakeSockets();

    @AutoClose
    private final ConnectionKiller killer = new ConnectionKiller(kernel, log::add, Duration.ofMinutes(1));

    ConnectionKillerTest() throws IOException {}

    @Test
    void withoutConnectionsNoChildStarts() {
        kernel.connections = 0;

        assertThat(killer.reset(ADDRESSES)).isFalse();

        assertThat(requests()).doesNotExist();
        assertThat(log).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 2000", "20, 500", "50000, 100"})
    void resetsEndWithTheirBudgetButTheFirstOnesAreAlwaysSent(int microsPerEntry, long resets) {
        kernel.connections = 2000;
        kernel.timePerEntry = Duration.ofNanos(1000L * microsPerEntry);

        assertThat(killer.reset(ADDRESSES)).isTrue();
        assertThat(requests()).hasSize(resets * REQUEST_SIZE);

        killer.endRemaining(ADDRESSES);
        assertThat(requests()).hasSize(2000L * REQUEST_SIZE);
        assertThat(log).isEmpty();
    }

    @Test
    void aConnectionThatTheKernelKeepsIsReportedButNotOneThatHasEnded() {
        kernel.refusal = ErrnoException.ENOENT;
        killer.endRemaining(ADDRESSES);
        assertThat(log).isEmpty();

        kernel.refusal = ErrnoException.EPERM;
        killer.endRemaining(ADDRESSES);
        assertThat(log).singleElement().asString().contains("they may go on sending", "Operation not permitted");
    }

    @Test
    void aFailedListIsReported() {
        kernel.listError = ErrnoException.ENOBUFS;

        killer.endRemaining(ADDRESSES);

        assertThat(log).singleElement().asString().contains("they may go on sending", "does not list");
    }

    @Test
    void aHungDiskStopsNoReleaseAndTheLateStepSparesAnAddressThatIsBack() {
        kernel.connections = 10;
        kernel.disk.drainPermits();
        try (ConnectionKiller impatient = new ConnectionKiller(kernel, log::add, Duration.ZERO)) {
            impatient.reset(ADDRESSES);
            assertThat(log).singleElement().asString().contains("not reset in time");

            await().until(kernel.disk::hasQueuedThreads);
            impatient.clearOnArrival(ADDRESSES);
            kernel.disk.release();

            await().untilAsserted(() -> assertThat(requests()).hasSize(REQUEST_SIZE));
        }
    }

    private Path requests() {
        return folder.resolve("requests");
    }

    private final class FakeSockets extends ForwardingKernel {
        final Semaphore disk = new Semaphore(Integer.MAX_VALUE);
        int connections = 1;
        int refusal;
        int listError;
        Duration timePerEntry = Duration.ZERO;

        private final Map<Integer, Queue<NetlinkMessage>> answers = new ConcurrentHashMap<>();
        private Moment now = new Moment(0);

        FakeSockets() throws IOException {
            super(NativeKernel.load());
        }

        @Override
        public Moment now() {
            return now;
        }

        @Override
        public int socket(int domain, int type, int protocol) throws ErrnoException {
            if (protocol != NetlinkSocket.NETLINK_SOCK_DIAG) {
                throw new ErrnoException("socket", ErrnoException.EPROTONOSUPPORT);
            }
            int fd = open(Path.of("/dev/null"), O_RDWR);
            queue(fd).clear();
            return fd;
        }

        private Queue<NetlinkMessage> queue(int fd) {
            return answers.computeIfAbsent(fd, any -> new ArrayDeque<>());
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) {
            NetlinkMessage entry = NetlinkMessage.builder(/* type= */ 20, 0)
                    .u8(AF_INET6)
                    .zeros(7)
                    .bytes(ADDRESSES.iterator().next().getAddress())
                    .zeros(48)
                    .build();
            queue(fd).addAll(Collections.nCopies(connections, entry));
            queue(fd)
                    .add(NetlinkMessage.builder(NetlinkMessage.NLMSG_DONE, 0)
                            .u32(-listError)
                            .build());
        }

        @Override
        public Optional<byte[]> recvfrom(int fd, byte[] sender) {
            now = now.plus(timePerEntry);
            return Optional.ofNullable(queue(fd).poll()).map(it -> NetlinkMessage.encode(List.of(it.numbered(1, 0))));
        }

        @Override
        public int spawn(List<String> command, Map<String, String> environment, List<Integer> descriptors)
                throws ErrnoException {
            disk.acquireUninterruptibly();
            if (refusal != 0) {
                queue(descriptors.get(1))
                        .add(NetlinkMessage.builder(NetlinkMessage.NLMSG_ERROR, 0)
                                .u32(-refusal)
                                .build());
            }
            List<String> toFile = new ArrayList<>(command);
            toFile.add("of=" + requests());
            return super.spawn(toFile, environment, descriptors);
        }
    }
}
