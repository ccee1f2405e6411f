package flip.lab.faults;

import flip.lab.e2e.Host;
import flip.lab.e2e.Segment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Cells with running servers that do not hear each other. */
final class PartitionScenarios {
    private static final int AGENTS_PORT = 2200;

    /** Requirement: after a cut has healed, the client reaches the right server within a second. */
    private static final Requirement RIGHT = Requirement.worst(Metric.RIGHT, 1000);

    private static final int FLAPS = 10;
    private static final Duration FLAP_DOWN = Duration.ofMillis(400);
    private static final Duration FLAP_UP = Duration.ofMillis(600);

    private PartitionScenarios() {}

    /** First cells, which have limits of their own. */
    static List<FaultScenario> first(Scale scale) {
        return List.of(
                replaced(
                                scale,
                                "isolated",
                                "The owner is cut off from all servers and from the client. Its" + " link stays up.")
                        .runs(20)
                        .fault(cutOff(testbed -> testbed.withClient(testbed.others(testbed.owner())))),
                replaced(
                                scale,
                                "isolated from the servers",
                                "The owner is cut off from the other servers. The client reaches" + " all of them.")
                        .runs(20)
                        .fault(cutOff(testbed -> testbed.others(testbed.owner()))),
                filtered(scale));
    }

    /** Cell in which others take over, and the owner keeps its addresses under {@code freeze}. */
    private static FaultScenario.Builder replaced(Scale scale, String name, String about) {
        return FaultScenario.named(name, about + " The cut heals when others have taken over.")
                .timings(scale.timings())
                .besideKeepalived()
                .allowing(setup -> setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.WHILE_CUT_OFF)
                .wanting(RIGHT);
    }

    private static Injection cutOff(Function<Testbed, List<Host>> from) {
        return Injection.untilReplaced(
                testbed -> testbed.segment().cut(List.of(testbed.owner()), from.apply(testbed)),
                PartitionScenarios::heal);
    }

    private static FaultScenario filtered(Scale scale) {
        return FaultScenario.named(
                        "filtered",
                        "A wrong rule of a packet filter drops all messages between the owner's"
                                + " agent and the others. ARP and everything else passes. The"
                                + " rule goes when others have taken over.")
                .timings(scale.timings())
                .alone()
                .runs(20)
                .allowing(PartitionScenarios::untilYield)
                .wanting(RIGHT)
                .fault(Injection.untilReplaced(
                        testbed -> testbed.segment()
                                .filterUdp(List.of(testbed.owner()), testbed.others(testbed.owner()), AGENTS_PORT),
                        PartitionScenarios::heal));
    }

    /** Allowance for an owner that can still hear the announcements of its successor. */
    private static AllowedOverlap untilYield(Setup setup) {
        return setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.UNTIL_YIELD;
    }

    static List<FaultScenario> more(Scale scale) {
        List<FaultScenario> scenarios = new ArrayList<>();
        scenarios.add(replaced(
                        scale,
                        "cable pulled",
                        "The owner's cable is pulled. The owner sees that its link is" + " down.")
                .fault(Injection.untilReplaced(
                        testbed -> testbed.segment().pullCable(testbed.owner()),
                        testbed -> testbed.segment().plugCable(testbed.owner()))));
        scenarios.add(replaced(
                        scale,
                        "only heard",
                        "The other servers hear the owner, but it hears none of them. (A"
                                + " backup of keepalived takes nothing while it hears its"
                                + " master, so there is nothing to measure.)")
                .only(Setup.FREEZE_SCRIPTS, Setup.FREEZE_DRIVER, Setup.STOP_SCRIPTS, Setup.STOP_DRIVER)
                .fault(Injection.untilReplaced(
                        testbed -> testbed.segment().onlyHeard(testbed.owner(), testbed.others(testbed.owner())),
                        PartitionScenarios::heal)));
        scenarios.add(replaced(scale, "only hearing", "The owner hears the other servers, but none of them hears it.")
                .allowing(PartitionScenarios::untilYield)
                .fault(Injection.untilReplaced(
                        testbed -> testbed.segment().onlyHearing(testbed.owner(), testbed.others(testbed.owner())),
                        PartitionScenarios::heal)));
        scenarios.add(half(scale));
        scenarios.add(minority(scale));
        scenarios.add(total(scale));
        scenarios.add(flapping(scale));
        for (int servers = 3; servers <= 5; servers++) {
            scenarios.add(links(scale, servers, false));
            scenarios.add(links(scale, servers, true));
        }
        return scenarios;
    }

    private static FaultScenario half(Scale scale) {
        return FaultScenario.named(
                        "cut off from half",
                        "The owner is cut off from two of the four other servers. It still"
                                + " reaches a quorum, so nothing should move.")
                .size(5, 5)
                .timings(scale.timings())
                .wanting(Requirement.sum(Metric.MOVES, 0))
                .fault(Injection.ofNoConsequence(
                        testbed -> testbed.segment()
                                .cut(
                                        List.of(testbed.owner()),
                                        testbed.others(testbed.owner()).subList(0, 2)),
                        PartitionScenarios::heal));
    }

    private static FaultScenario minority(Scale scale) {
        return FaultScenario.named(
                        "in the minority",
                        "The owner and one other server are cut off from the remaining three. The"
                                + " cut heals when others have taken over.")
                .size(5, 5)
                .timings(scale.timings())
                .allowing(setup -> setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.WHILE_CUT_OFF)
                .wanting(RIGHT)
                .fault(new Injection(
                        testbed -> {
                            List<Host> others = testbed.others(testbed.owner());
                            testbed.segment()
                                    .cut(List.of(testbed.owner(), others.get(0)), others.subList(1, others.size()));
                        },
                        testbed -> testbed.passUntilReplaced(List.of(
                                testbed.owner(), testbed.others(testbed.owner()).get(0))),
                        PartitionScenarios::heal));
    }

    private static FaultScenario total(Scale scale) {
        Duration length = scale.noticed().multipliedBy(3);
        return FaultScenario.named(
                        "total partition",
                        "No server reaches any other, for "
                                + length.toMillis()
                                + " ms. Under `freeze`, nothing moves. Under `stop`, all servers"
                                + " release their addresses, so the client has no answer until"
                                + " the cut heals.")
                .timings(scale.timings())
                .besideKeepalived()
                .taking(length)
                .wanting(Setup.FREEZE_SCRIPTS, Requirement.sum(Metric.MOVES, 0))
                .wanting(Setup.FREEZE_DRIVER, Requirement.sum(Metric.MOVES, 0))
                .wanting(RIGHT)
                .fault(Injection.lasting(
                        length, testbed -> testbed.segment().partition(testbed.servers()), PartitionScenarios::heal));
    }

    private static FaultScenario flapping(Scale scale) {
        return FaultScenario.named(
                        "flapping link",
                        FLAPS
                                + " times, the owner's link is down for "
                                + FLAP_DOWN.toMillis()
                                + " ms and up for "
                                + FLAP_UP.toMillis()
                                + " ms.")
                .timings(scale.timings())
                .besideKeepalived()
                .allowing(setup -> setup.isStop() ? AllowedOverlap.NOTHING : AllowedOverlap.WHILE_CUT_OFF)
                .taking(FLAP_DOWN.plus(FLAP_UP).multipliedBy(FLAPS))
                .fault(new Injection(testbed -> {}, PartitionScenarios::flap, testbed -> {}));
    }

    private static void heal(Testbed testbed) {
        testbed.segment().heal();
    }

    private static void flap(Testbed testbed) {
        for (int flap = 0; flap < FLAPS; flap++) {
            testbed.segment().pullCable(testbed.owner());
            testbed.pass(FLAP_DOWN);
            testbed.segment().plugCable(testbed.owner());
            testbed.pass(FLAP_UP);
        }
    }

    /** Cell that cuts each link of a cluster alone. Messages still arrive through the other servers. */
    private static FaultScenario links(Scale scale, int servers, boolean bothWays) {
        int ordered = servers * (servers - 1);
        FaultScenario.Builder scenario = FaultScenario.named(
                        "link cut " + (bothWays ? "both ways" : "one way") + ", " + servers + " servers",
                        "Each link between two of "
                                + servers
                                + " servers is cut "
                                + (bothWays ? "both ways" : "in each direction")
                                + ", one at a time, for 3 (L + g). Nothing should move."
                                + " Timings are short, because there are many links.")
                .size(servers, servers == 3 ? 2 : servers)
                .timings(scale.linkTimings())
                .variants(bothWays ? ordered / 2 : ordered)
                .wanting(Requirement.sum(Metric.MOVES, 0));
        if (servers > 3) {
            // A dozen agents that start at the same time would be a fault of their own.
            scenario.alone();
        }
        return scenario.faults(
                run -> Injection.ofNoConsequence(testbed -> cutLink(testbed, run, bothWays), PartitionScenarios::heal));
    }

    private static void cutLink(Testbed testbed, int run, boolean bothWays) {
        List<Runnable> cuts = new ArrayList<>();
        List<Host> servers = testbed.servers();
        Segment segment = testbed.segment();
        for (Host from : servers) {
            for (Host to : servers) {
                if (bothWays && servers.indexOf(from) < servers.indexOf(to)) {
                    cuts.add(() -> segment.cut(List.of(from), List.of(to)));
                } else if (!bothWays && from != to) {
                    cuts.add(() -> segment.cutOneWay(List.of(from), List.of(to)));
                }
            }
        }
        cuts.get((run - 1) % cuts.size()).run();
    }
}
