package flip.lab.faults;

import flip.lab.e2e.Host;
import flip.lab.faults.FaultyScripts.Trouble;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Cells in which disks, clocks and scripts fail. */
final class HostFaultScenarios {
    /** Time of a slow {@code down}, with room for its shell. */
    private static final Duration SLOW_DOWN = Duration.ofMillis(300);

    private HostFaultScenarios() {}

    static List<FaultScenario> all(Scale scale) {
        List<FaultScenario> scenarios = new ArrayList<>();
        scenarios.add(full(scale));
        scenarios.add(fullVoter(scale));
        scenarios.add(fullAndTerminated(scale));
        scenarios.add(stalled(scale));
        scenarios.add(stepped(scale, "+1d", "forwards"));
        scenarios.add(stepped(scale, "-1d", "backwards"));
        for (Trouble trouble : Trouble.values()) {
            scenarios.addAll(troubled(scale, trouble));
        }
        return scenarios;
    }

    private static FaultScenario full(Scale scale) {
        return FaultScenario.named(
                        "disk full",
                        "The owner's disk is full for 3 (L + g). Meanwhile, the arbiter is gone,"
                                + " so nothing can be agreed without the owner. Nothing should"
                                + " move.")
                .timings(scale.timings())
                .prepared(new SmallDisk())
                .settling(SettleLimit.RESTART)
                .wanting(Requirement.sum(Metric.MOVES, 0))
                .fault(Injection.ofNoConsequence(
                                testbed -> SmallDisk.fill(testbed, Contender.OWNER),
                                testbed -> SmallDisk.free(testbed, Contender.OWNER))
                        .with(
                                testbed -> testbed.crash(List.of(arbiter(testbed))),
                                testbed -> testbed.boot(List.of(arbiter(testbed)))));
    }

    private static Host arbiter(Testbed testbed) {
        return testbed.host("flip2");
    }

    private static FaultScenario fullVoter(Scale scale) {
        return FaultScenario.named(
                        "disk full, another crashes",
                        "The owner's host crashes while the disk of another server is full. The"
                                + " remaining three of five servers are a quorum. When they have"
                                + " taken over, the disk has room again, and the owner boots.")
                .size(5, 5)
                .timings(scale.timings())
                .prepared(new SmallDisk())
                .settling(SettleLimit.RESTART)
                .fault(Injection.untilReplaced(
                                testbed -> testbed.crash(List.of(testbed.owner())),
                                testbed -> testbed.boot(List.of(testbed.owner())))
                        .with(
                                testbed -> SmallDisk.fill(testbed, other(testbed)),
                                testbed -> SmallDisk.free(testbed, other(testbed))));
    }

    private static FaultScenario fullAndTerminated(Scale scale) {
        return FaultScenario.named(
                        "disk full, terminated",
                        "The owner's agent gets a SIGTERM while its disk is full. When others have"
                                + " taken over, it starts again on an empty disk.")
                .timings(scale.timings())
                .prepared(new SmallDisk())
                .settling(SettleLimit.LOST_DISK)
                .wanting(Requirement.worst(Metric.REPLACED, scale.detectionMillis()))
                .fault(Injection.untilReplaced(
                                testbed ->
                                        testbed.subject().stop(testbed.owner().name()),
                                testbed ->
                                        testbed.subject().start(testbed.owner().name()))
                        .with(testbed -> SmallDisk.fill(testbed, Contender.OWNER), testbed -> {}));
    }

    private static String other(Testbed testbed) {
        List<Host> others = testbed.others(testbed.owner());
        return others.get(others.size() - 1).name();
    }

    private static FaultScenario stalled(Scale scale) {
        return FaultScenario.named(
                        "disk stalled",
                        "The owner's file system hangs for 5 s (`fsfreeze`). Meanwhile, the"
                                + " arbiter is gone. Nothing should move.")
                .timings(scale.timings())
                .prepared(new SlowDisk())
                .wanting(Requirement.sum(Metric.MOVES, 0))
                .taking(Duration.ofSeconds(5))
                .settling(SettleLimit.RESTART)
                .fault(new Injection(
                        testbed -> testbed.crash(List.of(arbiter(testbed))),
                        SlowDisk::stall,
                        testbed -> testbed.boot(List.of(arbiter(testbed)))));
    }

    private static FaultScenario stepped(Scale scale, String by, String words) {
        return FaultScenario.named(
                        "clock stepped " + words,
                        "The time of day of the owner's agent (libfaketime) jumps "
                                + words
                                + " by a day, and back after 3 (L + g).")
                .timings(scale.timings())
                .prepared(new FakeClock())
                .fault(Injection.ofNoConsequence(
                        testbed -> FakeClock.step(testbed, by), testbed -> FakeClock.step(testbed, "+0")));
    }

    /** Cells with one kind of trouble of scripts, during the faults that start most scripts. */
    private static List<FaultScenario> troubled(Scale scale, Trouble trouble) {
        String name = trouble.name().toLowerCase(Locale.ROOT) + " scripts, ";
        return List.of(
                troubled(scale, name + "crash", "The owner's host crashes", trouble)
                        .settling(SettleLimit.SCRIPTS)
                        .fault(with(
                                trouble,
                                Injection.untilReplaced(
                                        testbed -> testbed.crash(List.of(testbed.owner())),
                                        testbed -> testbed.boot(List.of(testbed.owner()))))),
                troubled(scale, name + "terminated", "The owner's agent gets a SIGTERM", trouble)
                        .settling(SettleLimit.SCRIPTS)
                        .fault(with(
                                trouble,
                                Injection.untilReplaced(
                                        testbed -> testbed.subject()
                                                .stop(testbed.owner().name()),
                                        testbed -> testbed.subject()
                                                .start(testbed.owner().name())))),
                troubled(scale, name + "isolated", "The owner is cut off from the other servers", trouble)
                        .settling(SettleLimit.SCRIPTS)
                        .allowing(setup -> setup.isStop() ? whenCutOff(scale, trouble) : AllowedOverlap.WHILE_CUT_OFF)
                        .fault(with(
                                trouble,
                                Injection.untilReplaced(
                                        testbed -> testbed.segment()
                                                .cut(List.of(testbed.owner()), testbed.others(testbed.owner())),
                                        testbed -> testbed.segment().heal()))));
    }

    /** Allowance for an owner that is cut off. A slow {@code down} is no excuse if it still fits into the guard. */
    private static AllowedOverlap whenCutOff(Scale scale, Trouble trouble) {
        boolean fits = scale.timings().guard().compareTo(SLOW_DOWN) > 0;
        return trouble == Trouble.SLOW && fits ? AllowedOverlap.NOTHING : AllowedOverlap.UNTIL_LOWERED;
    }

    private static FaultScenario.Builder troubled(Scale scale, String name, String about, Trouble trouble) {
        return FaultScenario.named(name, about + ", and " + trouble.words() + ".")
                .timings(scale.timings())
                .only(Setup.FREEZE_SCRIPTS, Setup.STOP_SCRIPTS)
                .prepared(new FaultyScripts())
                .taking(Duration.ofSeconds(5));
    }

    private static Injection with(Trouble trouble, Injection fault) {
        return fault.with(testbed -> FaultyScripts.begin(testbed, trouble), FaultyScripts::end);
    }
}
