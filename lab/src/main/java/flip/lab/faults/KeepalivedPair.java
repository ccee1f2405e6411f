package flip.lab.faults;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Laboratory;
import flip.lab.measure.Contender;
import flip.lab.measure.Keepalived;
import java.time.Duration;
import java.util.List;

/** Debian's keepalived on two servers, for comparison. */
final class KeepalivedPair implements SystemUnderTest {
    private final Laboratory lab;
    private final Keepalived keepalived;

    KeepalivedPair(Laboratory lab, String advertInterval) {
        this.lab = lab;
        this.keepalived = new Keepalived(lab, advertInterval);
    }

    @Override
    public List<String> servers() {
        return keepalived.hosts();
    }

    @Override
    public Duration period() {
        return keepalived.period();
    }

    /** Longest master-down interval of VRRP: three periods, and the skew, which is less than one. */
    @Override
    public Duration detection() {
        return keepalived.period().multipliedBy(4);
    }

    @Override
    public void start(String server) {
        Daemon started = keepalived.start(server);
        if (!started.isRunning()) {
            throw new IllegalStateException("keepalived does not start: " + started.lines());
        }
    }

    @Override
    public void stop(String server) {
        Daemon daemon = keepalived.running(server);
        daemon.signal(Daemon.TERM);
        if (!daemon.awaitEnd(keepalived.limit())) {
            throw new IllegalStateException("keepalived does not end: " + daemon.lines());
        }
    }

    /** Processes of keepalived. Parent and child both count as the agent. There is no driver. */
    @Override
    public List<Integer> processes(String server, Who who) {
        return switch (who) {
            case DRIVER -> List.of();
            case ALL -> lab.host(server).namespace().processes();
            case AGENT, AGENT_AND_DRIVER -> keepalived.deciders(server);
        };
    }

    @Override
    public boolean isWhole() {
        return servers().stream().allMatch(server -> keepalived.running(server).isRunning());
    }

    @Override
    public String diagnostics() {
        return keepalived.diagnostics();
    }

    @Override
    public void close() {
        keepalived.close();
    }

    /** Addresses that it keeps. */
    static List<String> addresses() {
        return List.of(Contender.ADDRESS, Contender.OTHER_ADDRESS);
    }
}
