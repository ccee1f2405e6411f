package flip.lab.faults;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.JavaCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Cells in which somebody attacks the owner. Nothing may move. */
final class AttackScenarios {
    private static final int SECONDS = 10;

    /** Longer than a server may lack the configuration in force (R20). */
    private static final int IDLE_SECONDS = 14;

    private static final int MAX_OUTAGE_MILLIS = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String PACKETS =
            " A third of them are recorded, a third are forged, and a third are forged and as long as possible. The attacker runs on the same machine, at a lower priority.";

    private AttackScenarios() {}

    static List<FaultScenario> all() {
        return List.of(
                scenario(
                                "flood",
                                "For 10 s, the owner gets 100,000 packets a second from addresses of no server."
                                        + PACKETS)
                        .fault(attack(testbed -> flood(testbed, 100_000, strangers(testbed)))),
                scenario(
                                "flood with addresses of servers",
                                "For 10 s, the owner gets 20,000 packets a second with the addresses and ports of both other servers."
                                        + PACKETS)
                        .fault(attack(testbed -> flood(testbed, 20_000, others(testbed)))),
                scenario(
                                "idle connections",
                                "For 14 s, two strangers keep 40 idle connections each to the owner. Meanwhile the configuration changes, and is too long for a datagram.")
                        .faults(run -> attack(testbed -> idleDuringAChange(testbed, run))),
                scenario("unread dumps", "Root asks the owner for 4,000 dumps, and reads none for 10 s.")
                        .fault(attack(AttackScenarios::dumps)));
    }

    private static FaultScenario.Builder scenario(String name, String about) {
        // Under stop, each lost lease shows as a move.
        return FaultScenario.named(name, about)
                .only(Setup.STOP_SCRIPTS, Setup.STOP_DRIVER)
                .alone()
                .taking(Duration.ofSeconds(SECONDS))
                .wanting(Requirement.worst(Metric.OUTAGE, MAX_OUTAGE_MILLIS))
                .wanting(Requirement.sum(Metric.MOVES, 0));
    }

    /** Fault that lasts as long as the attacker runs. */
    private static Injection attack(Function<Testbed, Daemon> start) {
        return new Injection(testbed -> {}, testbed -> awaitEnd(start.apply(testbed)), testbed -> {});
    }

    private static Daemon flood(Testbed testbed, int rate, List<String> senders) {
        Daemon recorder = start(testbed, testbed.owner(), "record");
        awaitEnd(recorder);
        return start(
                testbed,
                testbed.client(),
                "flood",
                SECONDS,
                testbed.owner().ip(),
                rate,
                recorder.lines(Pattern.compile("^[0-9a-f]+$")).get(0),
                senders.get(0),
                senders.get(1));
    }

    private static Daemon idleDuringAChange(Testbed testbed, int version) {
        List<String> from = strangers(testbed);
        Daemon attacker = start(
                testbed, testbed.client(), "idle", IDLE_SECONDS, testbed.owner().ip(), from.get(0), from.get(1));
        if (attacker.awaitLine(Pattern.compile("connected"), TIMEOUT)) {
            ClusterFile next = testbed.flip().file().copy();
            next.json().addProperty("version", version);
            next.system(
                    "unused",
                    "up",
                    "down",
                    IntStream.range(0, 400).mapToObj(n -> "job" + n).toArray(String[]::new));
            testbed.flip().agents().reload("flip2", next);
            testbed.awaitVersion("flip2", version);
        }
        return attacker;
    }

    private static Daemon dumps(Testbed testbed) {
        return start(
                testbed,
                testbed.owner(),
                "dumps",
                SECONDS,
                testbed.flip().agents().socket(testbed.owner().name()),
                4000);
    }

    private static List<String> others(Testbed testbed) {
        return testbed.others(testbed.owner()).stream().map(Host::ip).toList();
    }

    /** Two addresses of the client's host. */
    private static List<String> strangers(Testbed testbed) {
        String second = testbed.client().ip().replaceFirst("\\d+$", "199");
        testbed.client().namespace().ip("address", "replace", second, "dev", Host.INTERFACE);
        return List.of(testbed.client().ip(), second);
    }

    private static Daemon start(Testbed testbed, Host on, Object... arguments) {
        // Each session has a priority of its own, where the kernel groups by sessions.
        String humbly = "[ ! -w /proc/self/autogroup ] || echo 5 >/proc/self/autogroup; exec nice -n 5 \"$0\" \"$@\"";
        List<String> command = new ArrayList<>(List.of("sh", "-c", humbly));
        command.addAll(JavaCommand.of(Attacker.class, arguments));
        return Daemon.start(
                on, command, Map.of(), testbed.flip().agents().folder().resolve("attack.log"));
    }

    private static void awaitEnd(Daemon attacker) {
        if (!attacker.awaitEnd(TIMEOUT) || attacker.exitCode() != 0) {
            throw new IllegalStateException("the attack failed: " + attacker.lines());
        }
    }
}
