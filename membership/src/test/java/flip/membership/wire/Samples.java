package flip.membership.wire;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Change;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.membership.protocol.ViewExtensions;
import flip.membership.protocol.Vote;
import flip.membership.protocol.WitnessState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Fixed samples: one message of each kind. They are the meaning of the bytes in the folder compatibility, so their
 * values stay.
 */
public final class Samples {
    public static final ServerId FLIP = new ServerId("flip");
    static final ServerId FLIP1 = new ServerId("flip1");
    static final ServerId FLIP2 = new ServerId("flip2");
    static final Round ROUND = new Round(0x1122334455667788L, 1, new Ballot(5, "flip"));

    private Samples() {}

    static ServerId longest(String start) {
        return new ServerId(start + "-".repeat(ServerId.MAX_BYTES - start.length()));
    }

    static Header header() {
        return header(ImmutableSet.of());
    }

    private static Header header(ImmutableSet<Header.Flag> flags) {
        return header(flags, UnreleasedData.NONE);
    }

    private static Header header(ImmutableSet<Header.Flag> flags, UnreleasedData unreleased) {
        return new Header(
                FLIP,
                0x0102030405060708L,
                3,
                0x1000000000000001L,
                0x2000000000000002L,
                0x1122334455667788L,
                1,
                7,
                7,
                new ConfigVersion(0, 0x7fffffffffffffffL),
                Header.Wants.UP,
                true,
                flags,
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                new AgentVersion(1, "1.2.3"),
                unreleased);
    }

    /** Message with the longest numbers. */
    static Header largest(String sender) {
        return new Header(
                longest(sender),
                -1,
                Message.MAX_NUMBER,
                -1,
                -1,
                -1,
                Message.MAX_NUMBER,
                Message.MAX_NUMBER,
                Message.MAX_NUMBER,
                new ConfigVersion(Message.MAX_NUMBER, -1),
                Header.Wants.OUT,
                true,
                ImmutableSet.of(),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                new AgentVersion(Message.MAX_NUMBER, "9".repeat(AgentVersion.MAX_NAME_BYTES)),
                new UnreleasedData(ContiguousSet.closed(
                        UnreleasedData.MAX_DIGEST - UnreleasedData.MAX_DIGESTS + 1, UnreleasedData.MAX_DIGEST)));
    }

    public static View view() {
        return new View(
                0x1122334455667788L,
                1,
                7,
                new ConfigVersion(0, 0x7fffffffffffffffL),
                Duration.ofMillis(1875),
                2,
                ImmutableSortedMap.of(
                        FLIP, new ServerState(new Incarnation(11, 3), ServerState.State.UP, true),
                        FLIP1, new ServerState(new Incarnation(12, 4), ServerState.State.DOWN, true),
                        FLIP2, new ServerState(new Incarnation(0, 0), ServerState.State.OUT, false)),
                ImmutableSortedSet.of(new Exclusion(FLIP, "ip", "192.168.0.1")));
    }

    /** Returns the view as a later version may write it: with that protocol level, and a new section. */
    public static View extended(View it, long level) {
        return new View(
                it.clusterId(),
                it.generation(),
                it.epoch(),
                it.configVersion(),
                it.longestBinding(),
                it.quorum(),
                it.serverStates(),
                it.exclusions(),
                it.conditions(),
                it.recoveryHistory(),
                it.witness(),
                Owners.DEFAULT,
                new ViewExtensions(level, ImmutableSortedMap.of(99L, ImmutableList.of((byte) 7, (byte) -1))));
    }

    static RecoveryOrder recovery() {
        return new RecoveryOrder(
                ImmutableSortedSet.of(FLIP1, FLIP2),
                ImmutableList.of(0x1122334455667788L),
                1_000_007,
                Duration.ofMillis(1875));
    }

    /** View of a cluster that was recovered without flip1. */
    static View recovered() {
        return new View(
                0x2233445566778899L,
                1,
                1_000_008,
                new ConfigVersion(0, 0x7fffffffffffffffL),
                Duration.ofMillis(1875),
                1,
                new ServerStates(ImmutableSortedMap.of(
                        FLIP, new ServerState(new Incarnation(11, 0), ServerState.State.OUT, true),
                        FLIP1, new ServerState(new Incarnation(0, 0), ServerState.State.OUT, false))),
                ImmutableSortedSet.of(),
                ImmutableSortedMap.of(),
                new RecoveryHistory(ImmutableList.of(0x1122334455667788L), 7, ImmutableSortedSet.of(FLIP1)),
                0,
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    /** State of a server that follows a recovery order. */
    static PersistentState waiting() {
        return new PersistentState(
                11,
                3,
                1L << 40,
                View.NONE,
                Ballot.ZERO,
                Ballot.ZERO,
                View.NONE,
                "",
                "",
                PossibleHoldings.NOTHING,
                recovery(),
                WitnessState.INITIAL);
    }

    public static PersistentState persistentState() {
        return new PersistentState(
                11,
                3,
                1L << 40,
                view(),
                ROUND.ballot(),
                Ballot.ZERO,
                View.NONE,
                "{\"servers\":{}}",
                "{\"version\":2}",
                new PossibleHoldings(
                        false,
                        ImmutableList.of(
                                new PossibleHoldings.Part(
                                        "{\"servers\":{}}",
                                        ImmutableSortedMap.of(
                                                "ip", ImmutableSortedSet.of("192.168.0.1", "192.168.0.2"))),
                                new PossibleHoldings.Part(
                                        "{}", ImmutableSortedMap.of("job", ImmutableSortedSet.of("backup"))))),
                RecoveryOrder.NONE,
                WitnessState.INITIAL);
    }

    static ImmutableMap<String, Message> messages() {
        ImmutableMap.Builder<String, Message> all = ImmutableMap.builder();
        bodies().forEach((name, body) -> all.put(name, new Message(header(), body)));
        Message ping = new Message(header(), new Message.Ping());
        all.put("relay", new Message(header(), new Message.Relay(FLIP2, ping)));
        Message ack = new Message(header(), new Message.Ack(5, LeaseGrant.NONE));
        all.put("relay-of-an-ack", new Message(header(), new Message.Relay(FLIP2, ack)));
        all.put(
                "failed-releases",
                new Message(
                        header(
                                ImmutableSet.of(),
                                new UnreleasedData(ImmutableSortedSet.of(7, UnreleasedData.MAX_DIGEST))),
                        new Message.FailedReleases(
                                ImmutableList.of(new Message.FailedDown("worker", "billing", "exit code 1")))));
        all.put("ping-with-all-marks", new Message(markedHeader(), new Message.Ping()));
        all.put("chosen-with-conditions", new Message(header(), new Message.Chosen(viewWithConditions())));
        all.put("promised-with-all-reasons", new Message(header(), promisedWithAllReasons()));
        all.put("chosen-with-a-witness", new Message(header(), new Message.Chosen(viewWithWitness())));
        all.put(
                "prepare-of-a-renewal",
                new Message(header(), new Message.Prepare(ROUND, ImmutableList.of(new Change.Renew(2)))));
        for (Header.Flag flag : Header.Flag.values()) {
            // The frozen samples have this flag under the name that it had in 1.0.0.
            String name = flag == Header.Flag.VOTE_UNCONFIRMED ? "WIN_SUSPENDED" : flag.name();
            all.put("ping-with-" + name, new Message(header(ImmutableSet.of(flag)), new Message.Ping()));
        }
        return all.buildOrThrow();
    }

    private static Header markedHeader() {
        return new Header(
                FLIP1,
                -2,
                4,
                5,
                6,
                7,
                8,
                9,
                -1,
                new ConfigVersion(10, 11),
                Header.Wants.OUT,
                false,
                ImmutableSet.of(Header.Flag.DETOUR, Header.Flag.OUTDATED_SETTINGS),
                Duration.ofMillis(12),
                new ReleaseProgress(
                        9, ImmutableRangeSet.unionOf(List.of(Range.closedOpen(1, 3), Range.closedOpen(200, 201)))),
                new OverdueGroups(10, ImmutableList.of(0, 300)),
                new AgentVersion(1, "1.2.3"),
                UnreleasedData.NONE);
    }

    private static View viewWithConditions() {
        ServerConditions conditions = new ServerConditions(
                ImmutableSortedMap.of(
                        "a", HealthCondition.FIT.withRole(ServiceRole.PRIMARY),
                        "b", HealthCondition.FIT.withReady(false),
                        "c", HealthCondition.of(Fitness.FALLING, "c"),
                        "d", HealthCondition.of(Fitness.RISING, "d"),
                        "e", HealthCondition.of(Fitness.UNFIT, "é")),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of());
        return new View(
                1,
                2,
                3,
                new ConfigVersion(4, 5),
                Duration.ofMillis(6),
                2,
                new ServerStates(ImmutableSortedMap.of(
                        FLIP, new ServerState(new Incarnation(11, 3), ServerState.State.UP, true, true),
                        FLIP1, new ServerState(new Incarnation(12, 4), ServerState.State.UP, true))),
                ImmutableSortedSet.of(),
                ImmutableSortedMap.of(FLIP, conditions(), FLIP1, conditions),
                View.NONE.recoveryHistory(),
                0,
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    static PersistentState withWitness(WitnessState.Outcome outcome) {
        return new PersistentState(
                11,
                3,
                1L << 40,
                viewWithWitness(),
                Ballot.ZERO,
                Ballot.ZERO,
                viewWithWitness(),
                "",
                "",
                PossibleHoldings.NOTHING,
                RecoveryOrder.NONE,
                new WitnessState(outcome, outcome == WitnessState.Outcome.OPEN, outcome.hasWon() ? 2 : 0));
    }

    private static View viewWithWitness() {
        return new View(
                1,
                2,
                3,
                new ConfigVersion(4, 5),
                Duration.ofMillis(6),
                2,
                viewWithConditions().serverStates(),
                ImmutableSortedSet.of(),
                ImmutableSortedMap.of(),
                RecoveryHistory.NONE,
                7,
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    private static Message.Promised promisedWithAllReasons() {
        ImmutableList<Vote> votes = Stream.of(
                        Vote.Reason.STARTED,
                        Vote.Reason.NOT_REACHED,
                        Vote.Reason.NOT_FITTING,
                        Vote.Reason.SELF,
                        Vote.Reason.CONFIGURATION,
                        Vote.Reason.FORMING,
                        Vote.Reason.NOT_ASKED)
                .map(Vote.Opposed::new)
                .collect(ImmutableList.toImmutableList());
        return new Message.Promised(ROUND, ROUND.ballot(), view(), view(), votes);
    }

    private static ImmutableMap<String, Message.Body> bodies() {
        Exclusion exclusion = new Exclusion(FLIP, "ip", "192.168.0.1");
        return ImmutableMap.<String, Message.Body>builder()
                .put("ping", new Message.Ping())
                .put("ack", new Message.Ack(1L << 60, new LeaseGrant(1, 3, Duration.ofMillis(1500))))
                .put("ack-without-grant", new Message.Ack(1L << 60, LeaseGrant.NONE))
                .put(
                        "prepare",
                        new Message.Prepare(
                                ROUND,
                                ImmutableList.of(
                                        new Change.Down(FLIP1, new Incarnation(12, 4)),
                                        new Change.Up(FLIP1, new Incarnation(12, 5)),
                                        new Change.Leaving(FLIP1, new Incarnation(12, 4)),
                                        new Change.Out(FLIP1, new Incarnation(12, 4)),
                                        new Change.Admit(FLIP1, 12, 13),
                                        new Change.Configure(new ConfigVersion(2, 3)),
                                        new Change.Exclude(exclusion),
                                        new Change.Include(exclusion),
                                        new Change.SetConditions(FLIP, conditions()),
                                        new Change.Form(new ConfigVersion(0, 3)))))
                .put(
                        "promised",
                        new Message.Promised(
                                ROUND,
                                ROUND.ballot(),
                                view(),
                                View.NONE,
                                ImmutableList.of(
                                        new Vote.Agreed(),
                                        new Vote.NotYet(Duration.ofMillis(300), Vote.Reason.GRANTED),
                                        new Vote.Opposed(Vote.Reason.REACHED))))
                .put("accept", new Message.Accept(ROUND, view()))
                .put("accepted", new Message.Accepted(ROUND))
                .put("refused", new Message.Refused(ROUND, new Ballot(9, "flip2")))
                .put("chosen", new Message.Chosen(view()))
                .put("chosen-with-extensions", new Message.Chosen(extended(view(), 2)))
                .put("chosen-with-owners", new Message.Chosen(view().with(owners())))
                .put("chosen-with-due-owners", new Message.Chosen(view().with(owners().copiedFrom(view()))))
                .put("chosen-with-primary-history", new Message.Chosen(view().with(owners().with(primaryHistory()))))
                .put("chosen-with-last-owners", new Message.Chosen(view().with(owners().with(lastOwners()))))
                .put("view-wanted", new Message.ViewWanted())
                .put("configuration-wanted", new Message.ConfigurationWanted(new ConfigVersion(2, 3)))
                .put("configuration-offered", new Message.ConfigurationOffered(new ConfigVersion(2, 9), "{}"))
                .put("excluding", new Message.ExclusionRequest(3, ImmutableList.of(exclusion), conditions()))
                .put("chosen-recovered", new Message.Chosen(recovered()))
                .put("recovery-asked", new Message.RecoveryAsked(recovery(), new ConfigVersion(2, 3), true))
                .put("recovery-answered", new Message.RecoveryAnswered(9, false, "no"))
                .put("will", new Message.LastWill())
                .put("contacts", new Message.Contacts("10.0.0.9,020000000009"))
                .put("validation-request", new Message.ValidationRequest(7, "{}"))
                .put(
                        "validation-result",
                        new Message.ValidationResult(
                                7, "no", ImmutableList.of(new Message.FailedCheck("ip", 1, "refused"))))
                .put("link-report", new Message.LinkReport(7, false, true, true))
                .put("router-report", new Message.RouterReport(7, true))
                .put("witness-tested", new Message.WitnessTested(2, FLIP1))
                .put("state-refused", new Message.StateRefused(7, true))
                .put(
                        "ping-report",
                        new Message.PingReport(Stream.of(Message.PingResult.Verdict.values())
                                .map(it -> new Message.PingResult(7, it))
                                .collect(ImmutableList.toImmutableList())))
                .put("path-test", new Message.PathTest(false, ImmutableList.of(new ServerId("web1"))))
                .put("path-test-answer", new Message.PathTestAnswer(true))
                .put("last-served", new Message.LastServed("ip", Duration.ofSeconds(3)))
                .put(
                        "lingering",
                        new Message.Lingering(
                                "ip",
                                ImmutableList.of(
                                        new Message.LingeringAddress("10.0.0.50", "10.0.0.1", 12),
                                        new Message.LingeringAddress("10.0.0.51", "", 0))))
                .put("acquired", new Message.Acquired("ip", "10.0.0.50", Duration.ofMillis(40)))
                .put(
                        "flagging",
                        new Message.ExclusionRequest(
                                3,
                                ImmutableList.of(),
                                new ServerConditions(
                                        ImmutableSortedMap.of(
                                                "ip",
                                                HealthCondition.FIT.withFlags(EnumSet.range(
                                                        HealthCondition.Flag.NO_ROUTE,
                                                        HealthCondition.Flag.ADVISORY_PENDING))),
                                        ImmutableSortedSet.of(),
                                        ImmutableSortedSet.of())))
                .put("keys-wanted", new Message.KeysWanted(7))
                .put("keys-offered", new Message.KeysOffered(7, ImmutableList.of("one", "two")))
                .put("of-a-later-version", new Message.Unknown(99))
                .buildOrThrow();
    }

    private static ServerConditions conditions() {
        return new ServerConditions(
                ImmutableSortedMap.of(
                        "ip",
                        new HealthCondition(new Grade(300), Grade.AVOIDED, ServiceRole.STANDBY, true, 1L << 40, "no")),
                ImmutableSortedSet.of("web"),
                ImmutableSortedSet.of(new Fence("ip", FLIP, new Incarnation(11, 2))));
    }

    private static PrimaryHistory primaryHistory() {
        return new PrimaryHistory(
                view().epoch(),
                ImmutableSortedMap.of(
                        "ip",
                        new PrimaryHistory.Entry(
                                ImmutableSortedSet.of(0, 254), ImmutableSortedSet.of(1), ImmutableSortedSet.of(2))));
    }

    private static OwnerHistory lastOwners() {
        return new OwnerHistory(
                view().epoch(),
                ImmutableSortedMap.of(
                        "ip", ImmutableSortedMap.of(0, ImmutableSortedSet.of(254), 300, ImmutableSortedSet.of())));
    }

    private static Owners owners() {
        return new Owners(
                ImmutableSortedMap.of(
                        "ip",
                        new Owners.Overrides(
                                ImmutableSortedSet.of(1),
                                ImmutableSortedMap.of(0, ImmutableSortedSet.of(), 300, ImmutableSortedSet.of(0, 254)))),
                Optional.empty());
    }
}
