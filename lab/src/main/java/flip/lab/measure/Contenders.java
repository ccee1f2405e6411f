package flip.lab.measure;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Steps that all contenders share. */
public final class Contenders {
    private static final Duration END_TIMEOUT = Duration.ofSeconds(20);
    private static final int REPORTED_LINES = 30;

    private Contenders() {}

    public static Daemon running(Map<String, Daemon> running, String host) {
        Daemon daemon = running.get(host);
        if (daemon == null) {
            throw new IllegalArgumentException("nothing was started on " + host);
        }
        return daemon;
    }

    /** Memory and processor time of a program with its children. keepalived works in a child. */
    public static Footprint withChildren(Daemon daemon) {
        return ProcessHandle.of(daemon.pid()).stream()
                .flatMap(process -> process.descendants())
                .flatMap(Contenders::footprintUnlessEnded)
                .reduce(daemon.footprint(), Footprint::plus);
    }

    private static Stream<Footprint> footprintUnlessEnded(ProcessHandle process) {
        try {
            return Stream.of(Footprint.of(process.pid()));
        } catch (UncheckedIOException e) {
            return Stream.empty(); // A health check lives for only a few milliseconds.
        }
    }

    public static String diagnostics(Map<String, Daemon> running) {
        StringBuilder text = new StringBuilder();
        running.forEach((host, daemon) -> {
            List<String> lines = daemon.lines();
            text.append("--- ").append(host).append('\n');
            lines.subList(Math.max(0, lines.size() - REPORTED_LINES), lines.size())
                    .forEach(line -> text.append(line).append('\n'));
        });
        return text.toString();
    }

    /** Asks all programs to end, and kills those that do not. */
    public static void stopAll(Map<String, Daemon> running) {
        running.values().stream().filter(Daemon::isRunning).forEach(each -> each.signal(Daemon.TERM));
        for (Daemon daemon : running.values()) {
            if (!daemon.awaitEnd(END_TIMEOUT)) {
                daemon.kill();
            }
        }
    }
}
