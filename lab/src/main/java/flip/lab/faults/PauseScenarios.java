package flip.lab.faults;

import static flip.lab.faults.SystemUnderTest.Who.AGENT;
import static flip.lab.faults.SystemUnderTest.Who.AGENT_AND_DRIVER;
import static flip.lab.faults.SystemUnderTest.Who.ALL;
import static flip.lab.faults.SystemUnderTest.Who.DRIVER;

import flip.lab.e2e.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Cells with paused processes (SIGSTOP, SIGCONT). */
final class PauseScenarios {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(5);

    private PauseScenarios() {}

    static List<FaultScenario> all(Scale scale) {
        List<FaultScenario> scenarios = new ArrayList<>();
        scenarios.add(FaultScenario.named(
                        "agent stopped", "The owner's agent is paused (SIGSTOP) until others have taken" + " over.")
                .timings(scale.timings())
                .besideKeepalived()
                .allowing(CrashScenarios::unlessHelped)
                .fault(untilReplaced(AGENT)));
        scenarios.add(driverStopped(scale));
        scenarios.add(FaultScenario.named(
                        "agent and driver stopped",
                        "The owner's agent and its driver are paused until others have" + " taken over.")
                .timings(scale.timings())
                .only(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)
                .allowing(setup -> AllowedOverlap.FENCED)
                .fault(untilReplaced(AGENT_AND_DRIVER)));
        for (Duration length : List.of(SHORT, LONG)) {
            scenarios.add(pause(scale, "server", "All of the owner's processes", length)
                    .fault(paused(length, testbed -> List.of(testbed.owner()))));
            scenarios.add(pause(scale, "all servers", "All processes of all servers", length)
                    .fault(paused(length, Testbed::servers)));
        }
        return scenarios;
    }

    private static Injection untilReplaced(SystemUnderTest.Who who) {
        return Injection.untilReplaced(
                testbed -> testbed.pause(List.of(testbed.owner()), who),
                testbed -> testbed.resume(List.of(testbed.owner()), who));
    }

    private static FaultScenario driverStopped(Scale scale) {
        return FaultScenario.named(
                        "driver stopped",
                        "The owner's driver is paused for "
                                + LONG.toSeconds()
                                + " s. Meanwhile, the kernel lease silences what it holds.")
                .timings(scale.timings())
                .only(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)
                .allowing(setup -> AllowedOverlap.FENCED)
                .taking(LONG)
                .fault(Injection.lasting(
                        LONG,
                        testbed -> testbed.pause(List.of(testbed.owner()), DRIVER),
                        testbed -> testbed.resume(List.of(testbed.owner()), DRIVER)));
    }

    private static FaultScenario.Builder pause(Scale scale, String who, String what, Duration length) {
        return FaultScenario.named(
                        who + " paused for " + length.toMillis() + " ms",
                        what
                                + " are paused for "
                                + length.toMillis()
                                + " ms. The kernel goes on answering until a kernel lease ends.")
                .timings(scale.timings())
                .besideKeepalived()
                .allowing(setup -> setup.isDriven() ? AllowedOverlap.FENCED : AllowedOverlap.UNTIL_IT_RUNS)
                .taking(length);
    }

    private static Injection paused(Duration length, Function<Testbed, List<Host>> hosts) {
        return Injection.lasting(
                length,
                testbed -> testbed.pause(hosts.apply(testbed), ALL),
                testbed -> testbed.resume(hosts.apply(testbed), ALL));
    }
}
