package flip.agent.helper.driver;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Structs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Transactions of nftables hang while the file "locked" exists. */
final class LockedPacketFilter extends ForwardingKernel {
    private static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    private final Path locked = Path.of(System.getenv("FAULT_FOLDER"), "locked");

    LockedPacketFilter(Kernel real) {
        super(real);
    }

    @Override
    public void sendto(int fd, byte[] datagram, byte[] address) throws ErrnoException {
        while (address.length == 0
                && Structs.wrap(datagram).getShort(4) == NFNL_MSG_BATCH_BEGIN
                && Files.exists(locked)) {
            sleep(Duration.ofMillis(10));
        }
        super.sendto(fd, datagram, address);
    }
}
