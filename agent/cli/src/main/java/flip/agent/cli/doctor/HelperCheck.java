package flip.agent.cli.doctor;

import flip.agent.api.Problem;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.NativeLibraryException;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.util.List;

/** Checks that the helper can work on this host: native library and raw sockets. */
final class HelperCheck {
    private static final String NAME = "helper";

    private HelperCheck() {}

    /**
     * Checks this host.
     *
     * @param needed false if only scripts run here, which work without the helper
     * @param hasAddresses false if it only runs jobs
     */
    static Finding finding(boolean needed, boolean hasAddresses) {
        try {
            Kernel kernel = NativeKernel.load();
            return hasAddresses ? forAddresses(kernel, needed) : Finding.ok(NAME, "can run here");
        } catch (NativeLibraryException e) {
            return problem(needed, e.problem(), e.remedy());
        } catch (IOException e) {
            return problem(needed, String.valueOf(e.getMessage()), "reinstall flip");
        }
    }

    /** Reports what the running agent lacks. It may have fewer privileges than this command. */
    static List<Finding> ofAgent(List<Problem> problems) {
        return problems.stream()
                .filter(it ->
                        it.code() == ProblemCode.PRIVILEGE_MISSING || it.code() == ProblemCode.KERNEL_LEASE_MISSING)
                .map(it -> Finding.fail("agent", it.message(), it.remedy()))
                .toList();
    }

    static Finding forAddresses(Kernel kernel, boolean needed) {
        try {
            kernel.close(kernel.socket(Kernel.AF_PACKET, Kernel.SOCK_DGRAM, 0));
        } catch (ErrnoException e) {
            return problem(
                    needed,
                    "cannot announce or watch addresses: " + e.getMessage(),
                    e.errno() == ErrnoException.EPERM
                            ? "run both the agent and this command as root, or with CAP_NET_RAW"
                            : "use a kernel and a sandbox that allow AF_PACKET");
        }
        return Finding.ok(NAME, "can run here");
    }

    private static Finding problem(boolean needed, String found, String remedy) {
        return needed ? Finding.fail(NAME, found, remedy) : Finding.warn(NAME, found, remedy);
    }
}
