package flip.agent.helper.watch;

import flip.agent.address.AddressSpec;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.AnnouncementScheduler;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Announces the addresses that scripts add, as the driver does for its own. That needs no {@code renew}: the agent has
 * just decided on the takeover, and clients wait.
 */
final class ExpectedAddresses implements AutoCloseable {
    private final Rtnetlink rtnetlink;
    private final NetworkCache network;
    private final AnnouncementScheduler scheduler;
    private final Map<String, Expectation> expected = new HashMap<>();

    /** An address whose script runs, and the indexes of the interfaces where its announcements have begun. */
    private record Expectation(AddressSpec spec, Set<Integer> announcedOn) {}

    ExpectedAddresses(Kernel kernel, Log log, Rtnetlink rtnetlink, NetworkCache network) {
        this.rtnetlink = rtnetlink;
        this.network = network;
        this.scheduler = AnnouncementScheduler.forTakeover(kernel, log, it -> network.isUsable(it.key()));
    }

    /** Notes that a script starts. Its address may be here already, or its interface not yet. */
    void expect(Moment now, String name, AddressSpec spec) throws IOException {
        Expectation expectation = new Expectation(spec, new HashSet<>());
        expected.put(name, expectation);
        OptionalInt index = rtnetlink.indexOf(spec.options().interfaceName());
        if (index.isPresent() && network.isUsable(new AddressKey(index.getAsInt(), spec.address()))) {
            announce(now, expectation, index.getAsInt());
        }
    }

    /** Takes a notification. Any interface counts, because a wrapper of ip_up may choose its own. */
    void onAssigned(Moment now, AddressKey key) {
        for (Expectation expectation : expected.values()) {
            if (expectation.spec().address().equals(key.address())) {
                announce(now, expectation, key.index());
            }
        }
    }

    /** Notes that a script has succeeded. The notification may be lost, or the address still tentative. */
    void complete(Moment now, String name, int index) {
        Expectation expectation = expected.remove(name);
        if (expectation != null) {
            announce(now, expectation, index);
        }
    }

    void cancel(String name) {
        expected.remove(name);
    }

    Moment nextDue() {
        return scheduler.nextDue();
    }

    void runDue(Moment now) {
        scheduler.runDue(now);
    }

    private void announce(Moment now, Expectation expectation, int index) {
        if (expectation.announcedOn().add(index)) {
            scheduler.start(now, List.of(new VirtualAddress(expectation.spec(), index)));
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
