package flip.membership.wire;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Change;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Grade;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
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
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Random messages and persistent states with any values that their types allow, made from a seed. */
final class RandomMessages {
    private static final String LETTERS = "abcxyz019-._~é€漢";

    private static final long MAX_NANOS = WireReader.MAX_DURATION.toNanos();

    private final SplittableRandom random;
    private final List<Supplier<Message.Body>> bodies = List.of(
            Message.Ping::new,
            this::ack,
            () -> new Message.Relay(id(), new Message(header(), probe())),
            () -> new Message.Prepare(round(), list(5, this::change)),
            this::promised,
            () -> new Message.Accept(round(), view()),
            () -> new Message.Accepted(round()),
            () -> new Message.Refused(round(), ballot()),
            () -> new Message.Chosen(view()),
            Message.ViewWanted::new,
            () -> new Message.ConfigurationWanted(new ConfigVersion(number(), random().nextLong())),
            () -> new Message.ConfigurationOffered(new ConfigVersion(number(), number()), text(40)),
            () -> new Message.ExclusionRequest(number(), list(5, this::exclusion), conditions()),
            () -> new Message.RecoveryAsked(
                    recovery(), new ConfigVersion(number(), random().nextLong()), random().nextBoolean()),
            () -> new Message.RecoveryAnswered(random().nextLong(), random().nextBoolean(), text(40)),
            Message.LastWill::new,
            () -> new Message.WitnessTested(7, id()),
            () -> new Message.StateRefused(random().nextLong(), random().nextBoolean()),
            () -> new Message.PingReport(
                    ImmutableList.of(new Message.PingResult(random().nextLong(), Message.PingResult.Verdict.SILENT))),
            () -> new Message.PathTest(false, ImmutableList.of(new ServerId("web1"))),
            () -> new Message.PathTestAnswer(random().nextBoolean()),
            () -> new Message.LastServed("ip", Duration.ofMillis(random().nextInt(9000))),
            () -> new Message.Acquired("ip", "group", Duration.ofMillis(random().nextInt(9000))),
            () -> new Message.Lingering(
                    "ip", ImmutableList.of(new Message.LingeringAddress("10.0.0.50", "fd00::1", number()))),
            () -> new Message.FailedReleases(ImmutableList.of(new Message.FailedDown("worker", "billing", text(40)))),
            () -> new Message.Contacts(text(40)),
            () -> new Message.ValidationRequest(random().nextLong(), "{}"),
            () -> new Message.ValidationResult(
                    random().nextLong(), "no", ImmutableList.of(new Message.FailedCheck("ip", 1, "refused"))),
            () -> new Message.LinkReport(
                    random().nextLong(), random().nextBoolean(), random().nextBoolean(), random().nextBoolean()),
            () -> new Message.RouterReport(random().nextLong(), random().nextBoolean()),
            () -> new Message.KeysWanted(random().nextLong()),
            () -> new Message.KeysOffered(random().nextLong(), ImmutableList.of(text(40))),
            () -> new Message.Unknown(100 + random().nextInt(100)));

    RandomMessages(long seed) {
        random = new SplittableRandom(seed);
    }

    private SplittableRandom random() {
        return random;
    }

    /** Makes a message of the kind with that number, in the order above. */
    Message message(int kind) {
        return new Message(header(), bodies.get(kind % bodies.size()).get());
    }

    int kinds() {
        return bodies.size();
    }

    PersistentState persistentState() {
        View known = view();
        return new PersistentState(
                random.nextLong(),
                number(),
                random.nextLong(),
                known,
                ballot(),
                ballot(),
                random.nextBoolean() ? known : view(),
                text(60),
                text(60),
                possibleHoldings(),
                random.nextBoolean() ? RecoveryOrder.NONE : recovery(),
                WitnessState.INITIAL);
    }

    private RecoveryOrder recovery() {
        return new RecoveryOrder(
                ImmutableSortedSet.<ServerId>naturalOrder()
                        .add(id())
                        .addAll(list(5, this::id))
                        .build(),
                formers(),
                number(),
                duration());
    }

    private ImmutableList<Long> formers() {
        return ImmutableList.<Long>builder()
                .add(random.nextLong())
                .addAll(list(4, () -> random.nextLong()))
                .build();
    }

    private RecoveryHistory recoveryHistory() {
        return random.nextInt(4) != 0
                ? RecoveryHistory.NONE
                : new RecoveryHistory(formers(), 7, ImmutableSortedSet.copyOf(list(3, this::id)));
    }

    private PossibleHoldings possibleHoldings() {
        return new PossibleHoldings(random.nextBoolean(), list(3, this::part));
    }

    private PossibleHoldings.Part part() {
        ImmutableSortedMap.Builder<String, ImmutableSortedSet<String>> systems = ImmutableSortedMap.naturalOrder();
        ImmutableSortedSet.copyOf(list(3, () -> text(12)))
                .forEach(system -> systems.put(system, ImmutableSortedSet.copyOf(list(3, () -> text(12)))));
        return new PossibleHoldings.Part("{" + text(60), systems.buildOrThrow());
    }

    View view() {
        if (random.nextInt(8) == 0) {
            return View.NONE;
        }
        ImmutableSortedMap.Builder<ServerId, ServerState> serverStates = ImmutableSortedMap.naturalOrder();
        int voters = 1;
        serverStates.put(new ServerId("voter"), new ServerState(new Incarnation(1, 0), ServerState.State.OUT, true));
        for (ServerId id : ImmutableSortedSet.copyOf(list(6, this::id))) {
            ServerState serverState = serverState();
            serverStates.put(id, serverState);
            voters += serverState.voter() ? 1 : 0;
        }
        return new View(
                1 + (random.nextLong() >>> 1),
                number(),
                number(),
                new ConfigVersion(number(), random.nextLong()),
                duration(),
                random.nextInt(voters / 2 + 1, voters + 1),
                new ServerStates(serverStates.buildOrThrow()),
                ImmutableSortedSet.copyOf(list(4, this::exclusion)),
                ImmutableSortedMap.of(id(), conditions()),
                recoveryHistory(),
                0,
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    private Message.Body promised() {
        View accepted = view();
        return new Message.Promised(
                round(), ballot(), accepted, random.nextBoolean() ? accepted : view(), list(5, this::vote));
    }

    private Message.Body probe() {
        return random.nextBoolean() ? new Message.Ping() : ack();
    }

    private Message.Body ack() {
        return new Message.Ack(
                random.nextLong(),
                random.nextBoolean() ? LeaseGrant.NONE : new LeaseGrant(number(), number(), duration()));
    }

    private Header header() {
        return new Header(
                id(),
                random.nextLong(),
                number(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                number(),
                number(),
                number() - 1,
                new ConfigVersion(number(), random.nextLong()),
                random.nextBoolean() ? Header.Wants.UP : Header.Wants.OUT,
                random.nextBoolean(),
                Arrays.stream(Header.Flag.values())
                        .filter(flag -> random.nextBoolean())
                        .collect(Sets.toImmutableEnumSet()),
                Duration.ofMillis(random.nextInt(5000)),
                ReleaseProgress.of(number(), BitSet.valueOf(new long[] {random.nextInt(4096)})),
                random.nextBoolean()
                        ? OverdueGroups.NONE
                        : new OverdueGroups(number(), ImmutableList.of(random.nextInt(4096), 0)),
                new AgentVersion(number(), text(9)),
                random.nextBoolean()
                        ? UnreleasedData.NONE
                        : new UnreleasedData(ImmutableSortedSet.of(0, random.nextInt(UnreleasedData.MAX_DIGEST))));
    }

    private ServerState serverState() {
        return new ServerState(incarnation(), oneOf(ServerState.State.values()), random.nextBoolean());
    }

    private Incarnation incarnation() {
        return new Incarnation(random.nextLong(), number());
    }

    private Change change() {
        return switch (random.nextInt(8)) {
            case 0 ->
                random.nextBoolean() ? new Change.Down(id(), incarnation()) : new Change.Leaving(id(), incarnation());
            case 1 -> new Change.Up(id(), incarnation());
            case 2 -> random.nextBoolean() ? new Change.Out(id(), incarnation()) : new Change.Renew(7);
            case 3 -> new Change.Admit(id(), random.nextLong(), random.nextLong());
            case 4 -> new Change.Configure(new ConfigVersion(number(), random.nextLong()));
            case 5 -> new Change.Exclude(exclusion());
            case 6 ->
                random.nextBoolean() ? new Change.Include(exclusion()) : new Change.SetConditions(id(), conditions());
            default -> new Change.Form(new ConfigVersion(number(), random.nextLong()));
        };
    }

    private Vote vote() {
        return switch (random.nextInt(3)) {
            case 0 -> new Vote.Agreed();
            case 1 -> new Vote.NotYet(duration(), oneOf(Vote.Reason.values()));
            default -> new Vote.Opposed(oneOf(Vote.Reason.values()));
        };
    }

    private Exclusion exclusion() {
        return new Exclusion(id(), text(12), text(12));
    }

    private Round round() {
        return new Round(random.nextLong(), number(), ballot());
    }

    private Ballot ballot() {
        return random.nextInt(4) == 0 ? Ballot.ZERO : new Ballot(number(), id().value());
    }

    /** Picks an id. There are few different ones, so that equal ones meet, and now and then a long one. */
    private ServerId id() {
        return switch (random.nextInt(8)) {
            case 0 -> new ServerId("a" + text(19));
            case 1 -> new ServerId("z".repeat(ServerId.MAX_BYTES));
            default -> new ServerId("flip" + random.nextInt(5));
        };
    }

    private String text(int longest) {
        StringBuilder text = new StringBuilder();
        int length = random.nextInt(longest + 1);
        for (int at = 0; at < length; at++) {
            text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return text.toString();
    }

    private Duration duration() {
        return random.nextInt(4) == 0
                ? Duration.ofNanos(random.nextLong(MAX_NANOS + 1))
                : Duration.ofMillis(random.nextInt(5000));
    }

    /** Picks a number, mostly a small one. */
    private long number() {
        return switch (random.nextInt(8)) {
            case 0 -> Message.MAX_NUMBER;
            case 1 -> random.nextLong() >>> random.nextInt(2, 64);
            default -> random.nextInt(200);
        };
    }

    private <T> ImmutableList<T> list(int most, Supplier<T> element) {
        int size = random.nextInt(most + 1);
        ImmutableList.Builder<T> list = ImmutableList.builder();
        for (int at = 0; at < size; at++) {
            list.add(element.get());
        }
        return list.build();
    }

    private <T> T oneOf(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private ServerConditions conditions() {

        return new ServerConditions(
                ImmutableSortedMap.of(
                        text(9),
                        new HealthCondition(
                                new Grade(random.nextInt(Grade.FAILED.weight() + 1)),
                                new Grade(random.nextInt(Grade.FAILED.weight() + 1)),
                                oneOf(ServiceRole.values()),
                                random.nextBoolean(),
                                number(),
                                text(200))),
                ImmutableSortedSet.copyOf(list(3, () -> text(9))),
                ImmutableSortedSet.copyOf(list(
                        3, () -> new Fence(text(9), id(), new Incarnation(random.nextLong(), number())))));
    }
}
