package flip.lab.faults;

import static flip.lab.faults.SystemUnderTest.Who.AGENT;
import static flip.lab.faults.SystemUnderTest.Who.AGENT_AND_DRIVER;
import static flip.lab.faults.SystemUnderTest.Who.DRIVER;

import flip.lab.e2e.Host;
import java.time.Duration;
import java.util.List;

/** Cells in which a host or a process ends. */
final class CrashScenarios {
    /** Time beyond L + g for a takeover: two round trips, the acquisition, and the next question of the client. */
    private static final double TAKING_MILLIS = 150;

    /** The same with scripts, which start two more programs on a busy machine. */
    private static final double TAKING_BY_SCRIPT_MILLIS = 500;

    private static final int BUSY = 4;

    private CrashScenarios() {}

    /** First cells, which have limits of their own. */
    static List<FaultScenario> first(Scale scale) {
        return List.of(crash(scale), agentKilled(scale), bothKilled(scale));
    }

    static List<FaultScenario> more(Scale scale) {
        return List.of(
                driverKilled(scale),
                terminated(scale),
                allCrash(scale),
                allRestarted(scale),
                restarted(scale),
                diskLost(scale));
    }

    private static FaultScenario crash(Scale scale) {
        FaultScenario.Builder scenario = FaultScenario.named(
                        "crash",
                        "The owner's host crashes. Its link, its processes and its"
                                + " addresses are gone at once. It boots again when"
                                + " others have taken over.")
                .timings(scale.timings())
                .alone()
                .runs(20)
                .besideKeepalived()
                .settling(SettleLimit.RESTART);
        return replacedInTime(scenario, scale)
                .fault(Injection.untilReplaced(
                        testbed -> testbed.crash(List.of(testbed.owner())),
                        testbed -> testbed.boot(List.of(testbed.owner()))));
    }

    private static FaultScenario.Builder replacedInTime(FaultScenario.Builder scenario, Scale scale) {
        double most = scale.detectionMillis();
        for (Setup setup : Setup.values()) {
            if (setup.isFlip()) {
                double taking = setup.isDriven() ? TAKING_MILLIS : TAKING_BY_SCRIPT_MILLIS;
                scenario.wanting(setup, Requirement.worst(Metric.REPLACED, most + taking));
            }
        }
        return scenario;
    }

    private static FaultScenario agentKilled(Scale scale) {
        FaultScenario.Builder scenario = FaultScenario.named(
                        "agent killed",
                        "The owner's agent is killed (`kill -9`). Its host lives on, and"
                                + " nothing runs `flip release`. The agent starts again"
                                + " when others have taken over.")
                .timings(scale.timings())
                .alone()
                .runs(20)
                .besideKeepalived()
                .settling(SettleLimit.RESTART)
                .allowing(CrashScenarios::unlessHelped);
        for (Setup setup : List.of(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)) {
            scenario.wanting(setup, Requirement.worst(Metric.GIVEN_UP, 20))
                    .wanting(setup, Requirement.median(Metric.REPLACED, 60))
                    .wanting(setup, Requirement.worst(Metric.REPLACED, 150));
        }
        return scenario.fault(Injection.untilReplaced(
                testbed -> testbed.kill(AGENT),
                testbed -> testbed.subject().start(testbed.owner().name())));
    }

    /** Allowance for a dead or paused agent. What its scripts acquired under the freeze policy stays. */
    static AllowedOverlap unlessHelped(Setup setup) {
        return setup.isDriven() || setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.UNTIL_IT_RUNS;
    }

    private static FaultScenario bothKilled(Scale scale) {
        FaultScenario.Builder scenario = FaultScenario.named(
                        "agent and driver killed",
                        "The owner's driver is killed, and right after it the agent. So"
                                + " nobody is left to release anything. The agent starts"
                                + " again when others have taken over.")
                .timings(scale.timings())
                .alone()
                .runs(20)
                .only(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)
                .settling(SettleLimit.RESTART)
                .allowing(setup -> AllowedOverlap.FENCED);
        scenario.wanting(Requirement.worst(Metric.REPLACED, scale.detectionMillis() + TAKING_MILLIS));
        return scenario.fault(Injection.untilReplaced(
                testbed -> testbed.kill(AGENT_AND_DRIVER),
                testbed -> testbed.subject().start(testbed.owner().name())));
    }

    private static FaultScenario driverKilled(Scale scale) {
        return FaultScenario.named(
                        "driver killed",
                        "The owner's driver is killed. Its agent hands over, and takes the address back when another driver runs.")
                .timings(scale.timings())
                .only(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)
                .fault(Injection.ofNoConsequence(testbed -> testbed.kill(DRIVER), testbed -> {}));
    }

    private static FaultScenario terminated(Scale scale) {
        FaultScenario.Builder scenario = FaultScenario.named(
                        "terminated",
                        "The owner's agent gets a SIGTERM. It starts again when others" + " have taken over.")
                .timings(scale.timings())
                .alone()
                .besideKeepalived()
                .settling(SettleLimit.RESTART);
        for (Setup setup : List.of(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER)) {
            scenario.wanting(setup, Requirement.worst(Metric.REPLACED, TAKING_MILLIS));
        }
        return scenario.fault(Injection.untilReplaced(
                testbed -> testbed.subject().stop(testbed.owner().name()),
                testbed -> testbed.subject().start(testbed.owner().name())));
    }

    private static FaultScenario allCrash(Scale scale) {
        return FaultScenario.named(
                        "all crash",
                        "All servers crash at once, and boot again "
                                + scale.noticed().toMillis()
                                + " ms later.")
                .timings(scale.timings())
                .besideKeepalived()
                .settling(SettleLimit.RESTART)
                .taking(scale.noticed())
                .fault(Injection.lasting(
                        scale.noticed(),
                        testbed -> testbed.crash(testbed.servers()),
                        testbed -> testbed.boot(testbed.servers())));
    }

    private static FaultScenario allRestarted(Scale scale) {
        return FaultScenario.named(
                        "all restarted",
                        "Each agent gets a SIGTERM and starts again, one right after the other,"
                                + " as an upgrade by a script does it. `mature` is 10 s.")
                .timings(scale.timings())
                .prepared(new LateMaturity())
                .settling(SettleLimit.RESTART)
                .fault(Injection.lasting(Duration.ZERO, CrashScenarios::restartAll, testbed -> {}));
    }

    private static void restartAll(Testbed testbed) {
        for (String server : testbed.subject().servers()) {
            testbed.subject().stop(server);
            testbed.subject().start(server);
        }
    }

    private static FaultScenario restarted(Scale scale) {
        return FaultScenario.named(
                        "restart under load",
                        "The owner's agent gets a SIGTERM, and starts again at once. Meanwhile, "
                                + BUSY
                                + " busy loops of normal priority keep the processors busy.")
                .timings(scale.timings())
                .alone()
                .besideKeepalived()
                .settling(SettleLimit.RESTART)
                .taking(Duration.ofSeconds(6))
                .fault(new Injection(
                        testbed -> testbed.makeBusy(BUSY),
                        testbed -> testbed.subject().stop(testbed.owner().name()),
                        testbed -> {
                            testbed.subject().start(testbed.owner().name());
                            testbed.passDetections(2);
                            testbed.endLoad();
                        }));
    }

    private static FaultScenario diskLost(Scale scale) {
        return FaultScenario.named(
                        "promise file lost",
                        "The owner's host crashes, and its disk is lost. It comes back with a new"
                                + " identity, and the quorum lets that in.")
                .timings(scale.timings())
                .settling(SettleLimit.LOST_DISK)
                .taking(scale.timings().pingTimeout().multipliedBy(4))
                .fault(Injection.untilReplaced(testbed -> testbed.crash(List.of(testbed.owner())), testbed -> {
                    Host owner = testbed.owner();
                    testbed.flip().agents().wipeDisk(owner.name());
                    testbed.boot(List.of(owner));
                }));
    }
}
