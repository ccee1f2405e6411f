package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.NativeKernel;
import flip.membership.protocol.Moment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A kernel whose pipes lead to an agent that a test plays. It never waits. */
final class ScriptedAgent extends ForwardingKernel {
    /** What each read returns. No bytes are the end of the input. */
    final Deque<byte[]> input = new ArrayDeque<>();

    final List<String> warnings = new ArrayList<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    /** How many bytes the agent takes with one write. */
    int capacity = Integer.MAX_VALUE;

    ScriptedAgent() throws IOException {
        super(NativeKernel.load());
    }

    LineChannel channel() throws IOException {
        return new LineChannel(this, warnings::add, 0, 1);
    }

    void say(String text) {
        input.add(text.getBytes(UTF_8));
    }

    String heard() {
        return output.toString(UTF_8);
    }

    @Override
    public void setNonBlocking(int fd) {}

    @Override
    public Optional<byte[]> read(int fd) {
        return Optional.ofNullable(input.poll());
    }

    @Override
    public int write(int fd, byte[] bytes) {
        int count = Math.min(capacity, bytes.length);
        output.write(bytes, 0, count);
        return count;
    }

    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline) {
        return Set.copyOf(writable);
    }
}
