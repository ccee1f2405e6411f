package flip.systems;

import com.google.common.collect.ImmutableList;
import com.sun.management.ThreadMXBean;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.FailoverTracker;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.TreeMap;

/** Runs a {@link FailoverTracker} beside the present node of a server. Its reports to the other servers are lost. */
final class FailoverJournal implements FailoverTracker.Listener {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The latest state of each failover, by id. */
    final TreeMap<Long, FailoverRecord> records = new TreeMap<>();

    /** What the tracker has allocated. */
    long allocatedBytes;

    FailoverJournal(NodeCluster.TestNode server) {
        Node node = server.node();
        FailoverTracker tracker = new FailoverTracker(server.id, node, 0, this);
        server.notices.clear();
        server.afterStep = () -> {
            List<Notice> notices = List.copyOf(server.notices);
            server.notices.clear();
            long before = THREADS.getCurrentThreadAllocatedBytes();
            tracker.update(node.lastStep(), notices);
            allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - before;
        };
    }

    /** Returns whether that many failovers have ended with a downtime. */
    boolean hasMeasured(int count) {
        return records.values().stream().filter(it -> it.downtime().isPresent()).count() == count;
    }

    @Override
    public void changed(FailoverRecord failover) {
        records.put(failover.id(), failover);
    }

    @Override
    public void stalled(FailoverRecord failover) {
        changed(failover);
    }

    @Override
    public void releasedWithoutQuorum(List<DatumName> data) {}

    @Override
    public void send(ImmutableList<ServerId> to, Message.Report report) {}
}
