package flip.agent.kernel;

import flip.membership.protocol.Moment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Damages some of the datagrams that a helper receives, while the file "damage" exists. */
final class DamagingKernel extends ForwardingKernel {
    private final Path trigger = Path.of(System.getenv("FAULT_FOLDER"), "damage");
    private final Random random = new Random(1);

    DamagingKernel(Kernel real) {
        super(real);
    }

    /** Cuts a datagram short, or changes a few bytes. Small values make plausible lengths. */
    static byte[] damage(byte[] datagram, Random random) {
        if (random.nextInt(8) == 0) {
            return Arrays.copyOf(datagram, random.nextInt(datagram.length));
        }
        byte[] damaged = datagram.clone();
        for (int count = random.nextInt(4); count >= 0; count--) {
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(random.nextBoolean() ? 24 : 256);
        }
        return damaged;
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) throws ErrnoException {
        return super.recvfrom(fd, sender)
                .map(it -> Files.exists(trigger) && random.nextInt(20) == 0 ? damage(it, random) : it);
    }

    /** Spares the test the wait for an answer that was destroyed. */
    @Override
    public Set<Integer> poll(Collection<Integer> readable, Collection<Integer> writable, Moment deadline)
            throws ErrnoException {
        boolean awaitsAnswer = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(it -> it.getClassName().equals(NetlinkSocket.class.getName())));
        return super.poll(readable, writable, awaitsAnswer ? now() : deadline);
    }
}
