package flip.lab.faults.twin;

import com.google.common.util.concurrent.Runnables;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Segment;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Causes faults at one site. */
final class Injector {
    private static final Runnable NO_REPAIR = Runnables.doNothing();
    private static final int FLAPS = 3;

    /** Time for which a flapping service runs: long enough for one check. */
    private static final Duration FLAP_UPTIME = Duration.ofMillis(2200);

    private final Site site;
    private final Segment segment;
    private final Function<Duration, Runnable> slowThirdVote;

    /** Creates an injector. The function slows the third vote by a time, and returns the repair. */
    Injector(Site site, Function<Duration, Runnable> slowThirdVote) {
        this.site = site;
        this.segment = site.lab().segment();
        this.slowThirdVote = slowThirdVote;
    }

    /**
     * Waits for the start of a fault, causes it, and returns its repair. A fault that ends by itself is over by then.
     */
    Runnable inject(Fault fault) {
        Times.pass(fault.start());
        String server = fault.server();
        String peer = Layout.peerOf(server);
        Hosts hosts = site.lab().hosts();
        return switch (fault.kind()) {
            case CRASH -> {
                site.crash(server);
                yield () -> site.boot(server);
            }
            case REBOOT -> {
                site.shutDown(server);
                Times.pass(fault.size());
                site.boot(server);
                yield NO_REPAIR;
            }
            case RESTART -> {
                site.restartProgram(server);
                yield NO_REPAIR;
            }
            case CABLE -> unplug(hosts.server(server));
            case SILENT_PORT -> {
                segment.cut(List.of(hosts.server(server)), hosts.all());
                yield segment::healCuts;
            }
            case SILENT_SWITCH -> {
                segment.partition(hosts.all());
                Times.pass(fault.size());
                segment.healCuts();
                yield NO_REPAIR;
            }
            case BLOCKED_HEARTBEATS -> {
                segment.filterIp(List.of(hosts.server(server)), List.of(hosts.server(peer)));
                yield segment::heal;
            }
            case PAUSE -> {
                site.pause(server, fault.size());
                yield NO_REPAIR;
            }
            case CLOCK_STEP -> {
                site.stepClock(server, fault.size());
                yield NO_REPAIR;
            }
            case DEAD_SERVICE -> {
                site.killService(server);
                yield () -> site.startService(server);
            }
            case FLAPPING_SERVICE -> flap(server, fault.size());
            case SLOW_THIRD_VOTE -> slowThirdVote.apply(fault.size());
            case ABSENT_THIRD_VOTE -> unplug(hosts.server(Site.THIRD));
            case FIRST_RETURNS -> shutDownAndBoot(List.of(server, peer), server);
            case LAST_RETURNS -> shutDownAndBoot(List.of(peer, server), server);
        };
    }

    private Runnable unplug(Host host) {
        segment.pullCable(host);
        return () -> segment.plugCable(host);
    }

    private Runnable flap(String server, Duration downtime) {
        for (int count = 0; count < FLAPS; count++) {
            Times.pass(count == 0 ? Duration.ZERO : FLAP_UPTIME);
            site.killService(server);
            Times.pass(downtime);
            site.startService(server);
        }
        return NO_REPAIR;
    }

    private Runnable shutDownAndBoot(List<String> order, String returning) {
        order.forEach(site::shutDown);
        site.boot(returning);
        return () -> site.boot(Layout.peerOf(returning));
    }
}
