package flip.agent.helper.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import flip.agent.address.AddressSpec;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.NativeKernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.Rtnetlink;
import flip.agent.kernel.Structs;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AddressLifetimesTest {
    private static final int IFA_CACHEINFO = 6;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final FakeAddresses kernel = new FakeAddresses();
    private final ExecutorService worker = Executors.newSingleThreadExecutor();

    @AutoClose
    private final AddressManager manager = new AddressManager(kernel, log::add, worker);

    private final List<VirtualAddress> guarded = List.of(address("10.0.0.50", true));

    AddressLifetimesTest() throws IOException {}

    @BeforeEach
    void acquire() throws Exception {
        renewAndWait(0, 2);
        assertThat(manager.add(guarded)).isEmpty();
    }

    @Test
    void renewalsExtendTheLifetimeOnlyNowAndThen() throws Exception {
        for (int second = 1; second <= 9; second++) {
            renewAndWait(second, 2);
        }

        assertThat(kernel.changes).containsExactly("0: valid 10", "4: valid 10", "8: valid 10");
    }

    @Test
    void theLifetimeFollowsALongLeaseAndAShortenedOne() throws Exception {
        renewAndWait(1, 3600);
        renewAndWait(2, 2);

        assertThat(kernel.changes).containsExactly("0: valid 10", "1: valid 3608", "2: valid 10");
    }

    @Test
    void manyAddressesAreRefreshedLessOften() throws Exception {
        manager.add(IntStream.range(0, 999)
                .mapToObj(it -> address("10.1." + it / 100 + "." + (1 + it % 100), true))
                .toList());
        kernel.changes.clear();

        renewAndWait(5, 2);

        assertThat(kernel.changes).containsExactly("5: valid 42");
    }

    /** A takeover adds batch after batch, with renewals in between. The work is counted in allocated bytes. */
    @Test
    void aRenewalAfterANewAddressDoesNotSearchAllOthers() throws Exception {
        manager.add(IntStream.range(0, 2000)
                .mapToObj(it -> address("10.1." + it / 100 + "." + (1 + it % 100), true))
                .toList());
        renewAndWait(0, 2);
        manager.add(List.of(address("10.2.0.1", true)));
        Map<String, Moment> ends = Map.of("ip", kernel.now().plus(Duration.ofSeconds(3)));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        manager.renew(ends);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2000);
    }

    @Test
    void anAddressThatLosesItsKernelLeaseStaysForever() throws Exception {
        manager.add(List.of(address("10.0.0.50", false)));

        renewAndWait(5, 2);

        assertThat(kernel.changes).containsExactly("0: valid 10", "0: valid -1");
    }

    @Test
    void aRefreshDoesNotBringBackWhatSomebodyRemoved() throws Exception {
        kernel.present.clear();

        renewAndWait(5, 2);

        assertThat(kernel.present).isEmpty();
    }

    @Test
    void aRefreshThatHasListedAnAddressDoesNotFollowItsRelease() throws Exception {
        stallRefreshAt(Rtnetlink.RTM_GETADDR);

        manager.remove(guarded);
        kernel.rtnl.release();
        awaitWorker();

        assertThat(kernel.changes).containsExactly("0: valid 10", "5: delete");
    }

    @Test
    void aRefreshThatWaitsInTheKernelDelaysNoRenewalAndPrecedesTheRelease() throws Exception {
        stallRefreshAt(Rtnetlink.RTM_NEWADDR);
        renew(6, 2);

        FutureTask<?> release = new FutureTask<>(() -> manager.remove(guarded));
        Thread releaser = new Thread(release);
        releaser.start();
        await().until(() -> release.isDone() || releaser.getState() == Thread.State.WAITING);
        kernel.rtnl.release();
        release.get();
        awaitWorker();

        assertThat(kernel.changes).containsExactly("0: valid 10", "6: valid 10", "6: delete");
    }

    @Test
    void aRefusedRefreshIsLoggedAndRepeated() throws Exception {
        kernel.refusal = ErrnoException.ENOMEM;
        renewAndWait(4, 2);
        kernel.refusal = 0;
        renewAndWait(5, 2);

        assertThat(log).singleElement().asString().contains("10.0.0.50: Cannot allocate memory");
        assertThat(kernel.changes).endsWith("5: valid 10");
    }

    @Test
    void aShortenedLifetimeThatWasRefusedIsSetByTheNextRenewal() throws Exception {
        renewAndWait(1, 3600);
        kernel.refusal = ErrnoException.ENOMEM;
        renewAndWait(2, 2);
        kernel.refusal = 0;

        renewAndWait(3, 2);

        assertThat(kernel.changes).endsWith("3: valid 10");
    }

    private void stallRefreshAt(int type) {
        kernel.stalledType = type;
        renew(5, 2);
        await().until(kernel.rtnl::hasQueuedThreads);
    }

    private void renew(int second, int leaseSeconds) {
        kernel.second = second;
        manager.renew(Map.of("ip", kernel.now().plus(Duration.ofSeconds(leaseSeconds))));
    }

    private void renewAndWait(int second, int leaseSeconds) throws Exception {
        renew(second, leaseSeconds);
        awaitWorker();
    }

    private void awaitWorker() throws Exception {
        worker.submit(() -> {}).get();
    }

    private static VirtualAddress address(String datum, boolean kernelLease) {
        return new VirtualAddress(
                new AddressSpec.Parser()
                        .parse("ip", datum, "{\"interface\": \"eth0\", \"kernel_lease\": " + kernelLease + "}"),
                2);
    }

    /** A table of addresses. One request can be made to wait: a list after it is read, a change before it is made. */
    private static final class FakeAddresses extends ForwardingKernel {
        final Map<AddressKey, NetlinkMessage> present = new ConcurrentHashMap<>();
        final List<String> changes = new CopyOnWriteArrayList<>();
        final Semaphore rtnl = new Semaphore(0);
        volatile int stalledType;
        volatile int refusal;
        volatile int second;

        private final Map<Integer, byte[]> answers = new ConcurrentHashMap<>();

        FakeAddresses() throws IOException {
            super(NativeKernel.load());
        }

        @Override
        public Moment now() {
            return new Moment(second * 1_000_000_000L);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) {
            try {
                List<NetlinkMessage> replies = new ArrayList<>();
                for (NetlinkMessage request : NetlinkMessage.decode(datagram)) {
                    answer(request).forEach(it -> replies.add(it.numbered(request.sequence(), 0)));
                }
                answers.put(fd, NetlinkMessage.encode(replies));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @SuppressWarnings("MixedMutabilityReturnType")
        private List<NetlinkMessage> answer(NetlinkMessage request) throws IOException {
            List<NetlinkMessage> entries = new ArrayList<>(present.values());
            if (request.type() == stalledType) {
                stalledType = 0;
                rtnl.acquireUninterruptibly();
            }
            if (request.type() == Rtnetlink.RTM_GETADDR) {
                entries.add(NetlinkMessage.builder(NetlinkMessage.NLMSG_DONE, 0)
                        .u32(0)
                        .build());
                return entries;
            }
            AddressKey key = InterfaceAddress.decode(request).orElseThrow().key();
            if (request.type() == Rtnetlink.RTM_NEWADDR) {
                present.put(key, request);
                changes.add(second
                        + ": valid "
                        + Structs.wrap(request.attributes(8).require(IFA_CACHEINFO))
                                .getInt(4));
            } else {
                present.remove(key);
                changes.add(second + ": delete");
            }
            return List.of(NetlinkMessage.builder(NetlinkMessage.NLMSG_ERROR, 0)
                    .u32(-refusal)
                    .build());
        }

        @Override
        public Optional<byte[]> recvfrom(int fd, byte[] sender) {
            return Optional.ofNullable(answers.remove(fd));
        }
    }
}
