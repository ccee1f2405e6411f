package flip.lab.bench;

import flip.lab.bench.Service.Row;
import java.io.IOException;
import java.util.List;

/** Command {@code bin/bench pair}: the downtime that a reader gets by following the README. */
public final class ReadmePair {
    private static final String CRASH = "the owner crashes";
    private static final String DEAD_PROXY = "the owner's HAProxy is killed";
    private static final String UNIT_CRASH = "the owner of a systemd unit crashes";

    private static final String ABOUT = """
        `bin/bench pair` measures the pair that the README sets up: the package under systemd, HAProxy on both servers, a real sshd as the witness,
        and the file that the README's `flip init` writes, without the email. The hosts, the client and the rows for a unit are those of [`bin/bench service`](#service).

        keepalived has its default `advert_int 1`, and checks the same URL with curl. Both programs check every second with `fall` 3, which is flip's default.
        Nothing restarts the killed HAProxy, and the kills are spread evenly over the second between two checks.""";

    private static final String USAGE = """
        bin/bench pair [RUNS]
          measures three faults of the README's pair, 5 times each, beside keepalived, and writes them to docs/internals/benchmarks.md
          needs root, and installs Debian's systemd, dbus, nginx, openssh-server, keepalived, haproxy and curl
        exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
        """;

    private ReadmePair() {}

    public static void main(String[] words) throws IOException {
        int runs = Service.readRuns(words, USAGE, "haproxy", "curl");
        // flip's faults come last, so that the agents of its three clusters no longer compete for the processors.
        List<Row> rows = List.of(
                Row.ofCrash(CRASH, ServiceContender.KEEPALIVED_HAPROXY),
                new Row(DEAD_PROXY, ServiceContender.KEEPALIVED_HAPROXY, ServiceContender::silenceOfDeadProxy),
                Row.ofCrash(UNIT_CRASH, ServiceContender.KEEPALIVED),
                Row.ofCrash(CRASH, ServiceContender.FLIP_HAPROXY),
                new Row(DEAD_PROXY, ServiceContender.FLIP_HAPROXY, ServiceContender::silenceOfDeadProxy),
                Row.ofCrash(UNIT_CRASH, ServiceContender.FLIP_PAIR));
        Scale.write("pair", ABOUT, Service.measure(rows, runs));
        System.exit(0);
    }
}
