package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Starts and drains a pair on a machine whose processors are busy, and counts what that costs. */
final class BusyPair {
    private static final int BUSY_PROCESSES = 4;
    private static final Pattern LOSS =
            Pattern.compile("no lease: this server cannot|ERROR driver ip_driver (does not answer|has ended)");

    private BusyPair() {}

    /**
     * Returns how many leases and drivers a first start, a drain and an undrain lose.
     *
     * @param isWeighted whether flip outweighs the busy processes about tenfold, as it does in flip.service. Each has a
     *     session of its own, and Linux shares the processors between sessions by the niceness of their autogroup
     */
    static int countLosses(int addresses, boolean isWeighted) {
        String loop = (isWeighted ? "echo 10 >/proc/self/autogroup; " : "") + "while :; do :; done";
        try (AddressPool pool = new AddressPool(2, addresses);
                PoolAgents flip = new PoolAgents(pool, Repository.root(), false)) {
            for (int i = 0; i < BUSY_PROCESSES; i++) {
                // They end with the client's namespace.
                Daemon.start(
                        pool.lab().hosts().client(),
                        List.of("sh", "-c", loop),
                        Map.of(),
                        flip.agents().folder().resolve("busy.log"));
            }
            pool.timeStart(flip::startAll);
            try {
                new InterfaceTimes(pool, flip, pool.servers().getFirst(), (_, _) -> {}).timeDrain();
            } catch (IllegalStateException e) {
                // A command fails if the quorum is lost while it waits, and that loss is counted below.
                if (!String.valueOf(e.getMessage()).contains("quorum")) {
                    throw e;
                }
            }
            List<String> losses = pool.servers().stream()
                    .flatMap(it -> flip.agents().agent(it).lines(LOSS).stream())
                    .toList();
            losses.forEach(System.err::println);
            return losses.size();
        }
    }
}
