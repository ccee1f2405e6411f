package flip.agent.kernel;

import static flip.agent.kernel.NetlinkMessage.NLMSG_DONE;
import static flip.agent.kernel.NetlinkMessage.NLMSG_ERROR;
import static flip.agent.kernel.NetlinkMessage.NLM_F_ACK;
import static flip.agent.kernel.NetlinkMessage.NLM_F_DUMP;
import static flip.agent.kernel.NetlinkMessage.NLM_F_DUMP_INTR;
import static flip.agent.kernel.NetlinkMessage.NLM_F_REQUEST;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * A socket to one netlink family of the kernel. It sends many requests at a time. After an exception, any of them may
 * have been carried out.
 *
 * <p>The socket is opened at its first use. It is replaced after an exchange that was not read to its end, because the
 * rest would still arrive. Not thread-safe.
 */
public final class NetlinkSocket implements AutoCloseable {
    public static final int NETLINK_ROUTE = 0;
    public static final int NETLINK_SOCK_DIAG = 4;
    public static final int NETLINK_NETFILTER = 12;

    private static final int SO_SNDBUF = 7;
    private static final int SO_RCVBUF = 8;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;
    private static final int SOL_NETLINK = 270;
    private static final int NETLINK_CAP_ACK = 10;
    private static final int NETLINK_GET_STRICT_CHK = 12;

    private static final int QUEUE_BYTES = 1 << 22;

    /** The kernel answers at once, unless the answer is lost. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    /** Most requests in one datagram. Their answers must fit into the queue. */
    private static final int MAX_BATCH_SIZE = 200;

    static final int MAX_DUMP_ATTEMPTS = 10;
    private final Kernel kernel;
    private final int family;
    private int fd = Kernel.CLOSED;
    private int sequence;
    private boolean exchanging;

    /** Takes the entries of a dump. */
    public interface Visitor {
        /** Returns whether the dump should go on. */
        boolean visit(NetlinkMessage entry) throws IOException;
    }

    /** The end of a dump. */
    public enum DumpResult {
        COMPLETE,
        /** The table changed meanwhile, so an entry may be missing. */
        INTERRUPTED,
        /** The visitor wanted no more. */
        STOPPED
    }

    /**
     * Messages that the kernel sent by itself.
     *
     * @param overrun whether others were lost
     */
    public record Notifications(List<NetlinkMessage> messages, boolean overrun) {}

    public NetlinkSocket(Kernel kernel, int family) {
        this.kernel = kernel;
        this.family = family;
    }

    /** Returns the descriptor, and opens the socket if necessary. */
    public int fd() throws ErrnoException {
        if (fd == Kernel.CLOSED) {
            fd = kernel.socket(Kernel.AF_NETLINK, Kernel.SOCK_RAW, family);
            if (!trySet(Kernel.SOL_SOCKET, SO_SNDBUFFORCE, QUEUE_BYTES)
                    || !trySet(Kernel.SOL_SOCKET, SO_RCVBUFFORCE, QUEUE_BYTES)) {
                trySet(Kernel.SOL_SOCKET, SO_SNDBUF, QUEUE_BYTES);
                trySet(Kernel.SOL_SOCKET, SO_RCVBUF, QUEUE_BYTES);
            }
            trySet(SOL_NETLINK, NETLINK_CAP_ACK, 1);
            trySet(SOL_NETLINK, NETLINK_GET_STRICT_CHK, 1);
        }
        return fd;
    }

    /** Sets an option that only saves work. Returns false without the privilege, or on an old kernel. */
    private boolean trySet(int level, int name, int value) {
        try {
            kernel.setsockopt(fd, level, name, value);
            return true;
        } catch (ErrnoException e) {
            return false;
        }
    }

    /** Sends requests. Returns an error number for each, in their order; 0 is success. */
    public int[] request(List<NetlinkMessage> requests) throws IOException {
        int[] errors = new int[requests.size()];
        for (int from = 0; from < errors.length; from += MAX_BATCH_SIZE) {
            int count = Math.min(MAX_BATCH_SIZE, errors.length - from);
            send(numbered(requests.subList(from, from + count), NLM_F_ACK));
            System.arraycopy(awaitAcks(count), 0, errors, from, count);
        }
        return errors;
    }

    /**
     * Sends requests in one datagram, between the two messages that frame a transaction. Returns the first error
     * number, or 0.
     */
    public int transact(NetlinkMessage begin, List<NetlinkMessage> requests, NetlinkMessage end) throws IOException {
        List<NetlinkMessage> batch = numbered(requests, NLM_F_ACK);
        batch.add(0, begin.numbered(0, NLM_F_REQUEST));
        batch.add(end.numbered(0, NLM_F_REQUEST));
        send(batch);
        for (int error : awaitAcks(requests.size())) {
            if (error != 0) {
                return error;
            }
        }
        return 0;
    }

    /** Reads the answers to the latest requests. */
    private int[] awaitAcks(int count) throws IOException {
        int[] errors = new int[count];
        BitSet answered = new BitSet(count);
        while (answered.nextClearBit(0) < count) {
            for (NetlinkMessage answer : receive()) {
                if (answer.type() != NLMSG_ERROR) {
                    continue;
                }
                int error = -answer.u32(0);
                int index = answer.sequence() - (sequence - count + 1);
                if (index >= 0 && index < count) {
                    errors[index] = error;
                    answered.set(index);
                } else if (answer.sequence() == 0 && error != 0) {
                    Arrays.fill(errors, error); // The transaction as a whole has failed.
                    return errors;
                }
            }
        }
        exchanging = false;
        return errors;
    }

    /**
     * Returns the one entry that a request asks for.
     *
     * @param operation begins the message of an {@link ErrnoException}
     */
    NetlinkMessage get(String operation, NetlinkMessage request) throws IOException {
        send(numbered(List.of(request), 0));
        List<NetlinkMessage> answers = receive();
        if (answers.size() != 1 || answers.get(0).sequence() != sequence) {
            throw NetlinkMessage.damaged();
        }
        exchanging = false;
        NetlinkMessage answer = answers.get(0);
        if (answer.type() == NLMSG_ERROR) {
            throw new ErrnoException(operation, -answer.u32(0));
        }
        return answer;
    }

    /** Returns a whole table. Reads it again if it changed meanwhile, and fails with EAGAIN if it does so each time. */
    public List<NetlinkMessage> dump(NetlinkMessage request) throws IOException {
        for (int attempt = 0; attempt < MAX_DUMP_ATTEMPTS; attempt++) {
            List<NetlinkMessage> entries = new ArrayList<>();
            if (dump(request, entries::add) == DumpResult.COMPLETE) {
                return entries;
            }
        }
        throw unstableDump();
    }

    /** Reads a table once, entry by entry. */
    public DumpResult dump(NetlinkMessage request, Visitor visitor) throws IOException {
        send(numbered(List.of(request), NLM_F_DUMP));
        boolean interrupted = false;
        while (true) {
            for (NetlinkMessage entry : receive()) {
                if (entry.sequence() != sequence) {
                    throw NetlinkMessage.damaged();
                }
                interrupted |= (entry.flags() & NLM_F_DUMP_INTR) != 0;
                if (entry.type() == NLMSG_ERROR || entry.type() == NLMSG_DONE) {
                    exchanging = false;
                    if (entry.type() == NLMSG_ERROR || entry.u32(0) < 0) {
                        throw new ErrnoException("the kernel does not list", -entry.u32(0));
                    }
                    return interrupted ? DumpResult.INTERRUPTED : DumpResult.COMPLETE;
                }
                if (!visitor.visit(entry)) {
                    return DumpResult.STOPPED;
                }
            }
        }
    }

    static ErrnoException unstableDump() {
        return new ErrnoException("the kernel's list has changed each time while it was read", ErrnoException.EAGAIN);
    }

    /** Joins the multicast groups in a bit mask. Use the socket for nothing else then. */
    public void subscribe(int groups) throws ErrnoException {
        kernel.bind(
                fd(),
                Structs.allocate(12)
                        .putShort((short) Kernel.AF_NETLINK)
                        .putInt(8, groups)
                        .array());
    }

    /** Returns the notifications that wait, up to a bound. Does not block. */
    public Notifications notifications() {
        List<NetlinkMessage> messages = new ArrayList<>();
        try {
            for (int count = 0; count < MAX_BATCH_SIZE; count++) {
                Optional<byte[]> datagram = kernel.recvfrom(fd(), Kernel.NO_ADDRESS);
                if (datagram.isEmpty()) {
                    break;
                }
                messages.addAll(NetlinkMessage.decode(datagram.get()));
            }
            return new Notifications(messages, false);
        } catch (IOException e) {
            return new Notifications(messages, true); // Usually ENOBUFS.
        }
    }

    private List<NetlinkMessage> numbered(List<NetlinkMessage> requests, int flags) {
        if (sequence > Integer.MAX_VALUE - requests.size()) {
            sequence = 0;
        }
        List<NetlinkMessage> numbered = new ArrayList<>();
        for (NetlinkMessage request : requests) {
            numbered.add(request.numbered(++sequence, NLM_F_REQUEST | flags));
        }
        return numbered;
    }

    private void send(List<NetlinkMessage> messages) throws ErrnoException {
        if (exchanging) {
            close();
        }
        exchanging = true;
        kernel.sendto(fd(), NetlinkMessage.encode(messages), Kernel.NO_ADDRESS);
    }

    private List<NetlinkMessage> receive() throws IOException {
        Optional<byte[]> datagram = kernel.recvfrom(fd, Kernel.NO_ADDRESS);
        if (datagram.isEmpty()) {
            kernel.poll(List.of(fd), List.of(), kernel.now().plus(REPLY_TIMEOUT));
            datagram = kernel.recvfrom(fd, Kernel.NO_ADDRESS);
        }
        if (datagram.isEmpty()) {
            throw new ErrnoException("the kernel does not answer", ErrnoException.EAGAIN);
        }
        return NetlinkMessage.decode(datagram.get());
    }

    @Override
    public void close() {
        if (fd != Kernel.CLOSED) {
            kernel.close(fd);
            fd = Kernel.CLOSED;
        }
    }
}
