package flip.lab.faults;

import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Cells with random packet loss, and one in which two of five servers crash. */
final class PacketLossScenarios {
    /** Shortest silence that counts. With 30 % loss each way, shorter ones happen by chance. */
    private static final Duration MIN_OUTAGE = Duration.ofMillis(200);

    /** Shortest silence that counts with 20 addresses and five servers, which are asked every 25 ms. */
    private static final Duration MIN_OUTAGE_OF_MANY = Duration.ofMillis(60);

    private static final int MAX_PERCENT = 30;

    private PacketLossScenarios() {}

    static List<FaultScenario> all(Scale scale) {
        List<FaultScenario> scenarios = new ArrayList<>();
        scenarios.add(twoOfFive(scale));
        for (int percent = 10; percent <= MAX_PERCENT; percent += 10) {
            FaultScenario.Builder scenario = loss(percent + " % loss", percent, scale)
                    .timings(scale.timings())
                    .only(Setup.FREEZE_SCRIPTS, Setup.STOP_DRIVER)
                    .besideKeepalived();
            if (scale.equals(Scale.WHOLE)) {
                scenario.wanting(Requirement.sum(Metric.MOVES, percent == MAX_PERCENT ? 1 : 0));
            }
            scenarios.add(scenario.fault(lossy(percent, scale)));
        }
        for (int percent = 10; percent <= MAX_PERCENT; percent += 10) {
            scenarios.add(loss(percent + " % loss, shortest timings", percent, scale)
                    .timings(Timings.SHORTEST)
                    .only(Setup.STOP_DRIVER)
                    .besideKeepalived()
                    .alone()
                    .moreStableThanOthers()
                    .fault(lossy(percent, scale)));
        }
        return scenarios;
    }

    private static FaultScenario.Builder loss(String name, int percent, Scale scale) {
        return FaultScenario.named(
                        name,
                        "Each packet, the client's too, gets lost with a probability of "
                                + percent
                                + " %, for "
                                + scale.lossLength().toSeconds()
                                + " s in each run. Silences of the client count from "
                                + MIN_OUTAGE.toMillis()
                                + " ms on.")
                .allowing(setup -> setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.WHILE_CUT_OFF)
                .noticing(MIN_OUTAGE)
                .taking(scale.lossLength());
    }

    private static Injection lossy(int percent, Scale scale) {
        return Injection.lasting(
                scale.lossLength(),
                testbed -> testbed.segment().lose(percent),
                testbed -> testbed.segment().lose(0));
    }

    private static FaultScenario twoOfFive(Scale scale) {
        return FaultScenario.named(
                        "two of five crash",
                        "Two of five servers crash at once. The five have 20 addresses. The two"
                                + " boot again when others have taken over. Silences of the"
                                + " client count from "
                                + MIN_OUTAGE_OF_MANY.toMillis()
                                + " ms on.")
                .size(5, 20)
                .timings(scale.timings())
                .alone()
                .runs(20)
                .only(Setup.FREEZE_DRIVER, Setup.STOP_DRIVER, Setup.STOP_SCRIPTS)
                .settling(SettleLimit.RESTART)
                .noticing(MIN_OUTAGE_OF_MANY)
                .wanting(Setup.FREEZE_DRIVER, replacedInTime(scale))
                .wanting(Setup.STOP_DRIVER, replacedInTime(scale))
                .fault(new Injection(
                        testbed -> testbed.crash(two(testbed)),
                        testbed -> testbed.passUntilReplaced(two(testbed)),
                        testbed -> testbed.boot(two(testbed))));
    }

    private static Requirement replacedInTime(Scale scale) {
        return Requirement.worst(Metric.REPLACED, scale.detectionMillis() + 150);
    }

    private static List<Host> two(Testbed testbed) {
        return List.of(testbed.owner(), testbed.others(testbed.owner()).get(1));
    }
}
