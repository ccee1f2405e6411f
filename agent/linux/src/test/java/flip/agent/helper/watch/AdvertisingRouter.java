package flip.agent.helper.watch;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.ForwardingKernel;
import flip.agent.kernel.Kernel;
import java.io.IOException;
import java.util.Optional;

/** Renews an autoconfigured address after each part of a list of addresses. That interrupts the list. */
final class AdvertisingRouter extends ForwardingKernel {
    AdvertisingRouter(Kernel real) {
        super(real);
    }

    @Override
    public Optional<byte[]> recvfrom(int fd, byte[] sender) throws ErrnoException {
        Optional<byte[]> datagram = super.recvfrom(fd, sender);
        if (datagram.filter(it -> it.length > 1000).isPresent()) {
            String renew = "ip address replace fd66::1/64 dev eth0 valid_lft 600 preferred_lft 600";
            try {
                if (new ProcessBuilder(renew.split(" ")).start().waitFor() != 0) {
                    throw new AssertionError(renew + " has failed");
                }
            } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }
        return datagram;
    }
}
