package flip.agent.helper.driver;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Link;
import flip.agent.kernel.Rtnetlink;
import flip.agent.kernel.Structs;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Faults around the packet filter, for the tests of the lab. */
final class PacketFilterFaults {
    private static final short NLMSG_NOOP = 1;
    private static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    private static final int BATCH_BEGIN_SIZE = 20;

    private PacketFilterFaults() {}

    /**
     * Counts the requests and frames that the driver sends once the file "stop" exists, and pauses before the one whose
     * number is the argument. Then it dies in place of removing an address.
     */
    static class PausedRenewal extends ForwardingKernel {
        private int steps;

        PausedRenewal(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if (Files.exists(file("stop"))) {
                if ((isRenewal(address) || isRequest(datagram)) && ++steps == argument()) {
                    pause();
                } else if (type(datagram) == Rtnetlink.RTM_DELADDR) {
                    Runtime.getRuntime().halt(1);
                }
            }
            super.sendto(fd, datagram, address);
        }

        void pause() {
            awaitResume();
        }
    }

    /** The same, but the clock does not show the pause. */
    static final class UnnoticedPause extends PausedRenewal {
        private Duration hidden = Duration.ZERO;

        UnnoticedPause(Kernel real) {
            super(real);
        }

        @Override
        void pause() {
            Moment before = now();
            super.pause();
            hidden = now().since(before);
        }

        @Override
        public Moment now() {
            return super.now().minus(hidden);
        }
    }

    /** Pauses just before it removes the next address, once the file "stop" exists. */
    static final class PausedRemoval extends ForwardingKernel {
        PausedRemoval(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if (type(datagram) == Rtnetlink.RTM_DELADDR && file("stop").toFile().delete()) {
                awaitResume();
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Has no memory for a transaction or a renewal while the file "full" exists. */
    static final class NoMemory extends ForwardingKernel {
        NoMemory(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if ((isTransaction(datagram) || isRenewal(address)) && Files.exists(file("full"))) {
                throw new ErrnoException("send", ErrnoException.ENOMEM);
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Fails one transaction, and deletes the file "full", if that exists. */
    static final class NoMemoryOnce extends ForwardingKernel {
        NoMemoryOnce(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if (isTransaction(datagram) && file("full").toFile().delete()) {
                throw new ErrnoException("send", ErrnoException.ENOMEM);
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Lets each transaction wait while the file "locked" exists, as it would for somebody who loads a firewall. */
    static final class Locked extends ForwardingKernel {
        Locked(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            while (isTransaction(datagram) && Files.exists(file("locked"))) {
                LockSupport.parkNanos(5_000_000);
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Ignores the removal of a single address while the file "stuck" exists. */
    static final class StuckAddress extends ForwardingKernel {
        StuckAddress(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if (type(datagram) == Rtnetlink.RTM_DELADDR && Files.exists(file("stuck"))) {
                Structs.wrap(datagram).putShort(4, NLMSG_NOOP);
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Refuses all requests to nftables. The argument is the error number. */
    static final class Refusing extends ForwardingKernel {
        Refusing(Kernel real) {
            super(real);
        }

        @Override
        public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
            if (isRequest(datagram)) {
                throw new ErrnoException("send", argument());
            }
            super.sendto(fd, datagram, address);
        }
    }

    /** Makes the file "paused", and waits until the test deletes it. */
    private static void awaitResume() {
        try {
            Path paused = Files.createFile(file("paused"));
            while (Files.exists(paused)) {
                LockSupport.parkNanos(5_000_000);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a destination is that of a packet socket on the loopback interface. */
    private static boolean isRenewal(byte[] address) {
        return address.length > 0
                && Structs.wrap(address).getShort(0) == Kernel.AF_PACKET
                && Structs.wrap(address).getInt(4) == Link.LOOPBACK_IFINDEX;
    }

    private static boolean isRequest(byte[] datagram) {
        return isTransaction(datagram) || type(datagram) >> 8 == NFNL_SUBSYS_NFTABLES;
    }

    private static boolean isTransaction(byte[] datagram) {
        return type(datagram) == NFNL_MSG_BATCH_BEGIN && Structs.wrap(datagram).getInt(0) == BATCH_BEGIN_SIZE;
    }

    private static int type(byte[] datagram) {
        return Structs.wrap(datagram).getChar(4);
    }

    private static Path file(String name) {
        return Path.of(System.getenv("FAULT_FOLDER"), name);
    }

    private static int argument() {
        return Integer.parseInt(System.getenv("FAULT_ARGUMENT"));
    }
}
