package flip.lab.faults;

import com.google.common.collect.Maps;
import flip.lab.e2e.BusyLoops;
import flip.lab.e2e.ClientResponses;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.DirectProber;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Netns;
import flip.lab.e2e.ResponseHistory;
import flip.lab.e2e.Segment;
import flip.lab.e2e.Timeline;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Testbed: a program on its servers, everything that watches it, and the steps of which faults consist. */
final class Testbed implements AutoCloseable {
    /** Time between two questions of the client, if there are few addresses. */
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(5);

    /** Most questions a second. With more, the client itself would be a load. */
    private static final int QUESTIONS_LIMIT = 4000;

    /** Limit for things that must happen at all. How soon they happen is measured. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration MAX_LOAD = Duration.ofMinutes(2);
    private static final Duration CALM = Duration.ofMillis(300);
    private static final Duration POLL_PERIOD = Duration.ofMillis(20);

    private final Laboratory lab;
    private final DirectProber directProber;
    private final SystemUnderTest subject;
    private final Size size;
    private Map<String, String> home = Map.of();
    private List<String> replaced = List.of(Contender.OWNER);
    private final List<BusyLoops> load = new ArrayList<>();

    private Testbed(Laboratory lab, DirectProber directProber, SystemUnderTest subject, Size size) {
        this.lab = lab;
        this.directProber = directProber;
        this.subject = subject;
        this.size = size;
    }

    /** Creates hosts, starts the program on all its servers, and waits until each address is in its place. */
    static Testbed open(FaultScenario scenario, Setup setup) {
        Size size = scenario.size();
        List<String> addresses = size.addressList();
        Laboratory lab = Laboratory.open(size.serverList(), addresses, period(addresses.size()));
        try {
            DirectProber directProber =
                    DirectProber.open(lab.hosts(), addresses, period(addresses.size() * size.servers()));
            Testbed testbed = new Testbed(lab, directProber, subject(lab, scenario, setup), size);
            try {
                testbed.startAll();
            } catch (RuntimeException e) {
                IllegalStateException told = new IllegalStateException("does not start\n" + testbed.diagnostics(0), e);
                testbed.closeSubjectAndInquiry();
                throw told;
            }
            return testbed;
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    private static SystemUnderTest subject(Laboratory lab, FaultScenario scenario, Setup setup) {
        if (setup.isFlip()) {
            return new FlipCluster(lab, scenario, setup);
        }
        return new KeepalivedPair(lab, scenario.timings().equals(Timings.LAN) ? "1" : "0.1");
    }

    private static Duration period(int questions) {
        Duration least = Duration.ofSeconds(1).multipliedBy(questions).dividedBy(QUESTIONS_LIMIT);
        return least.compareTo(QUESTION_PERIOD) > 0 ? least : QUESTION_PERIOD;
    }

    private void startAll() {
        subject.servers().forEach(subject::start);
        await("all servers are up", subject::isWhole);
        settle(it -> eachAddressIsOnOne(it) && it.holders(Contender.ADDRESS).contains(Contender.OWNER));
        home = lab.timeline().table(new TreeSet<>(size.addressList()));
    }

    private boolean eachAddressIsOnOne(Timeline timeline) {
        return size.addressList().stream()
                .allMatch(each -> timeline.holders(each).size() == 1);
    }

    SystemUnderTest subject() {
        return subject;
    }

    /** Cluster of flip's agents. Only where flip is measured. */
    FlipCluster flip() {
        if (subject instanceof FlipCluster flip) {
            return flip;
        }
        throw new IllegalStateException("this cell is for flip alone");
    }

    Timeline timeline() {
        return lab.timeline();
    }

    ClientResponses answers() {
        return lab.answers();
    }

    ResponseHistory serving() {
        return directProber.serving();
    }

    Segment segment() {
        return lab.segment();
    }

    List<String> addresses() {
        return size.addressList();
    }

    /** Server to which each address belongs. */
    Map<String, String> home() {
        return home;
    }

    // What faults are done to.

    Host host(String server) {
        return lab.host(server);
    }

    /** Server that has the first address when all is well. Nearly all faults happen to it. */
    Host owner() {
        return host(Contender.OWNER);
    }

    Host client() {
        return lab.hosts().client();
    }

    List<Host> servers() {
        return subject.servers().stream().map(this::host).toList();
    }

    List<Host> others(Host host) {
        return servers().stream().filter(each -> each != host).toList();
    }

    /** These hosts and the client. */
    List<Host> withClient(Collection<Host> hosts) {
        List<Host> all = new ArrayList<>(hosts);
        all.add(lab.hosts().client());
        return all;
    }

    // The verbs.

    /** Crashes these hosts. Their cables are pulled first, so that nobody sees what their processes still do. */
    void crash(Collection<Host> hosts) {
        segment().pullCables(hosts);
        long now = System.nanoTime();
        hosts.forEach(host -> lab.timeline().wentOff(now, host.name()));
        hosts.forEach(Host::crash);
    }

    /** Boots these hosts, and starts the program on them. */
    void boot(Collection<Host> hosts) {
        hosts.forEach(host -> lab.timeline().wentOn(host.name()));
        hosts.forEach(Host::boot);
        hosts.forEach(host -> subject.start(host.name()));
    }

    void kill(SystemUnderTest.Who who) {
        signal(List.of(owner()), who, Netns.KILL);
    }

    void pause(Collection<Host> hosts, SystemUnderTest.Who who) {
        signal(hosts, who, Daemon.STOP);
    }

    void resume(Collection<Host> hosts, SystemUnderTest.Who who) {
        signal(hosts, who, Daemon.CONTINUE);
    }

    private void signal(Collection<Host> hosts, SystemUnderTest.Who who, int number) {
        for (Host host : hosts) {
            subject.processes(host.name(), who).forEach(each -> Netns.signal(each, number));
        }
    }

    /** Runs a shell that sees the same files as the agent of that server. */
    void insideFilesOf(String server, String shell) {
        int agent = flip().agent(server).pid();
        Command.run("nsenter", "--mount=/proc/" + agent + "/ns/mnt", "--", "sh", "-c", shell);
    }

    /** Starts processes of normal priority that keep the processors busy. */
    void makeBusy(int loops) {
        load.add(BusyLoops.start(loops, MAX_LOAD));
    }

    void endLoad() {
        load.forEach(BusyLoops::close);
        load.clear();
    }

    // Time.

    /** Lets time pass. This is the length of a fault, and not a wait for a condition. */
    void pass(Duration length) {
        long until = System.nanoTime() + length.toNanos();
        for (long left = length.toNanos(); left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /** Lets a random part of the program's period pass, and returns it. */
    Duration passPhase(RandomGenerator random) {
        Duration phase = Duration.ofNanos(random.nextLong(subject.period().toNanos()));
        pass(phase);
        return phase;
    }

    /** Lets a multiple of the longest takeover time pass. */
    void passDetections(int times) {
        pass(subject.detection().multipliedBy(times));
    }

    /**
     * Waits until others have the addresses of these hosts and answer the client, unless the client is cut off itself.
     * Then it waits a little longer, to see addresses on two servers.
     */
    void passUntilReplaced(Collection<Host> gone) {
        List<String> names = gone.stream().map(Host::name).toList();
        replaced = names;
        Collection<String> theirs = homeAddresses(names);
        await(
                "others take over from " + names,
                () -> theirs.stream()
                        .allMatch(address ->
                                lab.timeline().holders(address).stream().anyMatch(each -> !names.contains(each))));
        passDetections(1);
    }

    /** Servers whose addresses others must take over. In most faults this is the owner. */
    List<String> replaced() {
        return replaced;
    }

    /** Addresses that belong to these servers. */
    Collection<String> homeAddresses(Collection<String> servers) {
        return Maps.filterValues(home, servers::contains).keySet();
    }

    // Back to where all belongs.

    /** Waits until all is as before: nothing moves any more, and the client gets its answers. */
    void awaitHome() {
        await("all servers are up", subject::isWhole);
        settle(timeline -> timeline.table(home.keySet()).equals(new TreeMap<>(home)));
        long from = System.nanoTime();
        home.forEach((address, server) -> {
            if (lab.answers().awaitFrom(address, server, from, TIMEOUT).isEmpty()) {
                throw new IllegalStateException(server + " does not answer as " + address);
            }
        });
    }

    /** Waits until a server knows that this version of the configuration is in force. */
    void awaitVersion(String server, int version) {
        await(
                "version " + version + " is in force",
                () -> flip().says(server, status -> status.configurationVersion() == version));
    }

    private void settle(Predicate<Timeline> shape) {
        Duration calm = subject.period().multipliedBy(2).plus(CALM);
        long deadline = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
        do {
            await("each address is at home", () -> shape.test(lab.timeline()));
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("addresses do not come to rest");
            }
        } while (!lab.timeline().staysAsItIs(calm) || !shape.test(lab.timeline()));
    }

    /** Waits for a condition that is not measured, with a look now and then. */
    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("not within " + TIMEOUT.toSeconds() + " s: " + what);
            }
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
    }

    /** Everything that was seen since that moment. */
    String diagnostics(long since) {
        return "addresses, in ms after the fault began:\n" + lab.timeline().describe(since) + subject.diagnostics();
    }

    private void closeSubjectAndInquiry() {
        endLoad();
        subject.close();
        directProber.close();
    }

    @Override
    public void close() {
        try {
            closeSubjectAndInquiry();
        } finally {
            lab.close();
        }
    }
}
