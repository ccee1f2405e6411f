package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.measure.Contenders;
import flip.lab.measure.Keepalived;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** keepalived on the servers of an {@link AddressPool}, with one instance for each server's share. */
final class PoolKeepalived implements AutoCloseable {
    static final Duration HEARTBEAT = Duration.ofSeconds(1);

    private final AddressPool pool;
    private final Path folder = Repository.newScratch("keepalived");
    private final Map<String, Daemon> running = new TreeMap<>();

    PoolKeepalived(AddressPool pool) {
        this.pool = pool;
    }

    void startAll() {
        for (String server : pool.servers()) {
            running.put(
                    server,
                    Keepalived.startAfter(pool.lab().host(server), "true", configuration(pool, server), folder));
        }
    }

    Footprint footprint(String server) {
        return Contenders.withChildren(Contenders.running(running, server));
    }

    /** An advertisement has room for few addresses, so all but the first are left out of it, as the manual advises. */
    static String configuration(AddressPool pool, String server) {
        StringBuilder text = new StringBuilder("global_defs {\n vrrp_version 3\n}\n");
        List<List<String>> shares = pool.shares();
        for (int number = 0; number < shares.size(); number++) {
            List<String> share = shares.get(number);
            int rank = Math.floorMod(
                    pool.servers().indexOf(server) - number, pool.servers().size());
            text.append("""
                    vrrp_instance share%d {
                      interface %s
                      virtual_router_id %d
                      priority %d
                      advert_int %d
                      virtual_ipaddress {
                        %s
                      }
                      virtual_ipaddress_excluded {
                        %s
                      }
                    }
                    """.formatted(
                            number,
                            Host.INTERFACE,
                            51 + number,
                            rank == 0 ? 150 : 110 - 10 * rank,
                            HEARTBEAT.toSeconds(),
                            share.get(0),
                            String.join("\n    ", share.subList(1, share.size()))));
        }
        return text.toString();
    }

    @Override
    public void close() {
        Contenders.stopAll(running);
    }
}
