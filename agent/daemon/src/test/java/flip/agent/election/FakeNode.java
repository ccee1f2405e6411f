package flip.agent.election;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** A node that notes the calls of the elections. */
final class FakeNode implements NodeBridge.NodeAccess {
    final List<ImmutableSortedSet<String>> locks = new ArrayList<>();
    final List<byte[]> sent = new CopyOnWriteArrayList<>();
    private final Executor thread;

    FakeNode(Executor thread) {
        this.thread = thread;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void refreshState(Runnable done) {
        done.run();
    }

    @Override
    public void send(ServerId to, byte[] packet) {
        sent.add(packet);
    }

    @Override
    public void leaderReturned() {}

    @Override
    public void locksChanged(ImmutableSortedSet<String> paths) {
        locks.add(paths);
    }
}
