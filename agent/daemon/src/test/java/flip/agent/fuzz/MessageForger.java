package flip.agent.fuzz;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Change;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.Owners;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.membership.protocol.ViewExtensions;
import flip.membership.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Makes messages that are well formed and fresh, but false. */
final class MessageForger {
    private static final List<ServerId> NAMES = List.of("a", "b", "c", "d", "e", "stranger").stream()
            .map(ServerId::new)
            .toList();
    private static final List<String> LOTS = List.of("192.0.2.1", "192.0.2.2", "job", "x", "");

    private final Choices choices;
    private final FuzzCluster fuzzCluster;

    MessageForger(Choices choices, FuzzCluster fuzzCluster) {
        this.choices = choices;
        this.fuzzCluster = fuzzCluster;
    }

    /** Makes a message to this node in the name of another server. */
    Message message(FuzzNode victim, ServerId sender) {
        Optional<Header> truth = fuzzCluster.fuzzNode(sender.value()) == null ? Optional.empty() : said(sender, victim);
        Header header = header(victim, sender, truth);
        return new Message(header, body(victim, sender, header, 0));
    }

    private Optional<Header> said(ServerId sender, FuzzNode victim) {
        return fuzzCluster.fuzzNode(sender.value()).lastSaid(victim.id());
    }

    private Header header(FuzzNode victim, ServerId sender, Optional<Header> truth) {
        View view = view(victim);
        long echo = victim.lastSaid(sender).map(Header::sequenceNumber).orElse(0L);
        Header.Wants wants = choices.once(3) ? Header.Wants.OUT : Header.Wants.UP;
        Optional<FuzzTexts.Offer> offer =
                choices.once(4) ? Optional.of(choices.of(FuzzTexts.OFFERS)) : Optional.empty();
        return new Header(
                sender,
                truth.map(Header::identity).map(choices::near).orElse(7L),
                choices.near(truth.map(Header::incarnation).orElse(1L)),
                choices.near(truth.map(Header::sequenceNumber).orElse(1000L) + 2),
                choices.once(12) ? choices.near(echo) : echo,
                choices.near(view.clusterId()),
                choices.near(view.generation()),
                choices.near(view.epoch()),
                choices.near(truth.map(Header::settled).orElse(0L)),
                new ConfigVersion(
                        choices.near(offer.map(FuzzTexts.Offer::version)
                                .orElse(view.configVersion().version())),
                        choices.near(offer.map(FuzzTexts.Offer::digest)
                                .orElse(view.configVersion().digest()))),
                wants,
                choices.once(2),
                choices.once(2) ? ImmutableSet.of() : ImmutableSet.of(choices.of(List.of(Header.Flag.values()))),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
    }

    private static View view(FuzzNode of) {
        return of.view();
    }

    private Message.Body body(FuzzNode victim, ServerId sender, Header header, int depth) {
        View known = view(victim);
        return switch (choices.below(depth == 0 ? 17 : 2)) {
            case 0 -> new Message.Ping();
            case 1 ->
                new Message.Ack(
                        choices.near(victim.lastSaid(sender)
                                .map(Header::sequenceNumber)
                                .orElse(0L)),
                        grant(known));
            case 2 -> relay(victim, sender, header);
            case 3 -> new Message.Prepare(round(known), list(4, () -> change(known)));
            case 4 -> new Message.Promised(round(known), ballot(), like(known), like(known), list(4, this::vote));
            case 5 -> new Message.Accept(round(known), like(known));
            case 6 -> new Message.Accepted(round(known));
            case 7 -> new Message.Refused(round(known), ballot());
            case 8 -> new Message.Chosen(like(known));
            case 9 -> new Message.ViewWanted();
            case 10 -> new Message.ConfigurationWanted(near(known.configVersion()));
            case 11 -> {
                FuzzTexts.Offer offer = choices.of(FuzzTexts.OFFERS);
                yield new Message.ConfigurationOffered(
                        new ConfigVersion(choices.near(offer.version()), choices.near(offer.digest())), offer.text());
            }
            case 12 ->
                new Message.ExclusionRequest(
                        choices.near(header.incarnation()), list(4, this::exclusion), conditions());
            case 13 -> new Message.RecoveryAsked(recovery(known), near(known.configVersion()), choices.once(2));
            case 14 -> new Message.RecoveryAnswered(choices.any(), choices.once(2), "no");
            case 15 -> new Message.LastWill();
            default -> said();
        };
    }

    private RecoveryOrder recovery(View known) {
        return new RecoveryOrder(
                ImmutableSortedSet.<ServerId>naturalOrder()
                        .add(choices.of(NAMES))
                        .addAll(list(3, () -> choices.of(NAMES)))
                        .build(),
                formers(known),
                choices.near(known.epoch()),
                length());
    }

    private ImmutableList<Long> formers(View known) {
        return ImmutableList.<Long>builder()
                .addAll(known.recoveryHistory().formerClusterIds().stream()
                        .limit(8)
                        .toList())
                .add(choices.near(known.clusterId()))
                .build();
    }

    private Message.Body relay(FuzzNode victim, ServerId sender, Header header) {
        ServerId target = choices.once(2) ? choices.of(NAMES) : victim.id();
        ServerId of = choices.once(2) ? choices.of(NAMES) : sender;
        Optional<Header> truth = fuzzCluster.fuzzNode(of.value()) == null ? Optional.empty() : said(of, victim);
        Header inner = of.equals(sender) ? header : header(victim, of, truth);
        return new Message.Relay(target, new Message(inner, body(victim, of, inner, 1)));
    }

    /** Repeats what an honest server said to another. */
    private Message.Body said() {
        List<Message.Body> bodies = fuzzCluster.bodies();
        return bodies.isEmpty() ? new Message.Ping() : choices.of(bodies);
    }

    private Round round(View known) {
        for (Message.Body body : fuzzCluster.bodies()) {
            if (body instanceof Message.Prepare prepare && choices.once(2)) {
                return prepare.round();
            }
        }
        return new Round(choices.near(known.clusterId()), choices.near(known.generation()), ballot());
    }

    private Ballot ballot() {
        return choices.once(4)
                ? Ballot.ZERO
                : new Ballot(choices.near(5), choices.of(NAMES).value());
    }

    private LeaseGrant grant(View known) {
        return new LeaseGrant(choices.near(known.generation()), choices.near(1), length());
    }

    private Duration length() {
        return Duration.ofNanos(Math.max(0, choices.near(Duration.ofMillis(200).toNanos())));
    }

    private Vote vote() {
        Vote.Reason reason = choices.of(List.of(Vote.Reason.values()));
        return switch (choices.below(3)) {
            case 0 -> new Vote.Agreed();
            case 1 -> new Vote.NotYet(length(), reason);
            default -> new Vote.Opposed(reason);
        };
    }

    private Change change(View known) {
        ServerId server = choices.of(NAMES);
        ServerState serverState =
                known.stateOf(server).orElse(new ServerState(new Incarnation(0, 0), ServerState.State.OUT, false));
        Incarnation incarnation = near(serverState.incarnation());
        ConfigVersion configVersion = near(known.configVersion());
        return switch (choices.below(8)) {
            case 0 -> new Change.Down(server, incarnation);
            case 1 -> new Change.Up(server, incarnation);
            case 2 -> new Change.Out(server, incarnation);
            case 3 -> new Change.Admit(server, incarnation.identity(), choices.any());
            case 4 -> new Change.Configure(configVersion);
            case 5 -> new Change.Exclude(exclusion());
            case 6 ->
                choices.once(2)
                        ? new Change.Include(exclusion())
                        : new Change.SetConditions(choices.of(NAMES), conditions());
            default -> new Change.Form(configVersion);
        };
    }

    private Incarnation near(Incarnation incarnation) {
        return new Incarnation(choices.near(incarnation.identity()), choices.near(incarnation.number()));
    }

    private ConfigVersion near(ConfigVersion configVersion) {
        return new ConfigVersion(choices.near(configVersion.version()), choices.near(configVersion.digest()));
    }

    private Exclusion exclusion() {
        return new Exclusion(choices.of(NAMES), choices.of(List.of("ip", "job", "all", "none")), choices.of(LOTS));
    }

    /** Changes a view. */
    private View like(View known) {
        TreeMap<ServerId, ServerState> serverStates = new TreeMap<>(known.serverStates());
        for (int changes = choices.below(4); changes > 0; changes--) {
            ServerId server = choices.of(NAMES);
            ServerState was = serverStates.get(server);
            if (was != null && choices.once(4)) {
                serverStates.remove(server);
            } else {
                serverStates.put(
                        server,
                        new ServerState(
                                near(was == null ? new Incarnation(0, 0) : was.incarnation()),
                                choices.of(List.of(ServerState.State.values())),
                                choices.once(4) != (was != null && was.voter())));
            }
        }
        return new View(
                choices.near(known.clusterId()),
                choices.near(known.generation()),
                choices.near(known.epoch() + 1),
                near(known.configVersion()),
                choices.once(3) ? length() : known.longestBinding(),
                choices.once(3) ? choices.below(9) : known.quorum(),
                new ServerStates(ImmutableSortedMap.copyOf(serverStates)),
                ImmutableSortedSet.copyOf(new TreeSet<>(list(4, this::exclusion))),
                ImmutableSortedMap.of(choices.of(NAMES), conditions()),
                choices.once(4)
                        ? new RecoveryHistory(
                                formers(known), 7, ImmutableSortedSet.copyOf(list(2, () -> choices.of(NAMES))))
                        : known.recoveryHistory(),
                0,
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    private <T> ImmutableList<T> list(int most, Supplier<T> each) {
        ImmutableList.Builder<T> all = ImmutableList.builder();
        for (int left = choices.below(most + 1); left > 0; left--) {
            all.add(each.get());
        }
        return all.build();
    }

    private ServerConditions conditions() {
        String system = exclusion().system();
        return new ServerConditions(
                ImmutableSortedMap.of(
                        system,
                        HealthCondition.of(choices.of(List.of(Fitness.values())), "no")
                                .withReady(choices.once(2))),
                ImmutableSortedSet.copyOf(list(2, () -> system)),
                ImmutableSortedSet.copyOf(list(
                        2,
                        () -> new Fence(system, choices.of(NAMES), new Incarnation(choices.any(), choices.below(9))))));
    }
}
