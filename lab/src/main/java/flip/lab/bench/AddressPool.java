package flip.lab.bench;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Servers that share many addresses, and the clock for their start and their failover. It works from the outside, so
 * that flip and keepalived are measured in the same way.
 *
 * <p>A client cannot ask thousands of addresses, because Linux keeps only 1,024 neighbours for all namespaces together.
 * So it asks a sample, and the kernel's notifications show when the other addresses have arrived.
 */
final class AddressPool implements AutoCloseable {
    static final int MAX_ADDRESSES = ClusterSpec.MAX_DATA;
    static final int SAMPLE_SIZE = 18;

    private static final String NETWORK = "192.168.0.0/16";
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final List<String> servers;
    private final List<String> addresses;
    private final List<String> sample;
    private final Laboratory lab;
    private String victim = "";

    AddressPool(int serverCount, int addressCount) {
        servers = IntStream.rangeClosed(1, serverCount).mapToObj(n -> "s" + n).toList();
        addresses =
                IntStream.range(0, addressCount).mapToObj(AddressPool::address).toList();
        // The added n keeps the sample from falling on one server if the addresses are dealt out in turn.
        sample = IntStream.range(0, SAMPLE_SIZE)
                .mapToObj(n ->
                        addresses.get((addressCount / SAMPLE_SIZE / serverCount * serverCount * n + n) % addressCount))
                .distinct()
                .toList();
        lab = Laboratory.open(servers, sample, QUESTION_PERIOD);
        lab.hosts().client().namespace().ip("route", "add", NETWORK, "dev", Host.INTERFACE);
    }

    /** Returns the address with this number. Those from {@code addresses().size()} on are unused. */
    static String address(int number) {
        return "192.168." + number / 250 + "." + (number % 250 + 1);
    }

    Laboratory lab() {
        return lab;
    }

    List<String> servers() {
        return servers;
    }

    List<String> addresses() {
        return addresses;
    }

    /** Divides the addresses evenly into one list for each server, or fewer if the addresses do not suffice. */
    List<List<String>> shares() {
        return IntStream.range(0, Math.min(servers.size(), addresses.size()))
                .mapToObj(share -> IntStream.iterate(share, n -> n < addresses.size(), n -> n + servers.size())
                        .mapToObj(addresses::get)
                        .toList())
                .toList();
    }

    /** Returns how many addresses the server with the most has now. */
    int largestShare() {
        return addresses.stream()
                .map(this::ownerOf)
                .collect(ImmutableMultiset.toImmutableMultiset())
                .entrySet()
                .stream()
                .mapToInt(Multiset.Entry::getCount)
                .max()
                .orElseThrow();
    }

    /** Starts a program on all servers, and returns the time until the last address answers. */
    Duration timeStart(Runnable startAll) {
        long started = System.nanoTime();
        startAll.run();
        return untilServed(addresses, started);
    }

    /** Crashes the owner of the first address, and returns the time until the last of its addresses answers again. */
    Duration timeCrash(Duration heartbeat) {
        BenchFixture.letPass(Duration.ofNanos(ThreadLocalRandom.current().nextLong(heartbeat.toNanos())));
        victim = ownerOf(addresses.get(0));
        List<String> lost = addresses.stream()
                .filter(it -> lab.timeline().holders(it).contains(victim))
                .toList();
        // A full crash would also remove each address, which takes the kernel seconds that the successors need.
        lab.segment().pullCable(lab.host(victim));
        long crashed = System.nanoTime();
        lab.host(victim).namespace().killAll();
        return untilServed(lost, crashed);
    }

    /** Returns the server that has an address, apart from one that has crashed. */
    String ownerOf(String address) {
        return lab.timeline().holders(address).stream()
                .filter(it -> !it.equals(victim))
                .findFirst()
                .orElseThrow();
    }

    private Duration untilServed(List<String> wanted, long since) {
        for (String address : wanted) {
            if (!lab.timeline()
                    .await(now -> now.holders(address).stream().anyMatch(it -> !it.equals(victim)), TIMEOUT)) {
                throw new IllegalStateException("no server has " + address);
            }
        }
        long last = System.nanoTime();
        for (String address : sample.stream().filter(wanted::contains).toList()) {
            long answered = lab.answers()
                    .await(address, since, it -> !it.host().equals(victim), TIMEOUT)
                    .orElseThrow(() -> new IllegalStateException(address + " does not answer"))
                    .at();
            last = Math.max(last, answered);
        }
        return Duration.ofNanos(last - since);
    }

    @Override
    public void close() {
        lab.close();
    }
}
