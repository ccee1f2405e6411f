package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.gson.JsonPrimitive;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandException;
import flip.agent.api.CommandResponse;
import flip.agent.api.Explanation;
import flip.agent.api.Unserved;
import flip.agent.config.AgreedSpecReader;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.command.OrderTimers;
import flip.systems.forecast.Forecaster;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Move;
import flip.systems.placement.PlacementRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands as the API takes them: their fields, their steps, and their answers. */
class OrdersTest {
    private static final String DRAIN = "'command': 'drain', 'server': 'a'";
    private static final String DRILL = "'command': 'drill', 'datum': '1'";

    private final InstantCluster cluster;
    private final Path folder;

    OrdersTest(@TempDir Path folder) {
        this.folder = folder;
        cluster = new InstantCluster(folder);
    }

    private List<Order> orders() {
        return cluster.document.revision().orders();
    }

    /** Gives server a the data 1 and 2. */
    private List<Order> loadA() {
        cluster.order("'command': 'move', 'datum': '2', 'server': 'a'");
        return orders();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    command | there is no command dance | 'dance'
                    server | is missing | 'drain'
                    server | must be text | 'drain', 'server': 7
                    server | there is no server x | 'drain', 'server': 'x'
                    dryrun | has no field dryrun | 'pause', 'dryrun': true
                    for | soon is not a duration | 'pause', 'for': 'soon'
                    reason | a single line | 'pause', 'reason': 'a\\nb'
                    author | a single line | 'pause', 'author': 'a\\nb'
                    author | a single line | 'resume', 'author': 'a\\tb'
                    author | a single line | 'resume', 'author': '\\ud800'
                    revision | whole number | 'pause', 'revision': 9999999999999999999
                    datum | there is no address or job 10.0.0.5 | 'failback', 'system': '10.0.0.5'
                    system | there is no system ip | 'drain', 'server': 'a', 'system': 'ip'
                    datum | no address or job 9 | 'move', 'server': 'a', 'datum': '9'
                    datum | is missing | 'drill'
                    data | with spaces, as in w13 w14 | 'data add', 'system': 'job', 'data': ['w13,w14']
                    data | with spaces, as in 1 2 | 'data remove', 'system': 'job', 'data': ['1,2']
                    data | job is a system | 'data remove', 'data': ['job']
                    datum | no address or job 9 | 'disable', 'datum': '1,9'
                    datum | has an empty name | 'disable', 'datum': '1,'
                    address | port | 'server add', 'server': 'd', 'address': 'x:0'
                    weight | 1 to 1000 | 'server add', 'server': 'd', 'address': 'x', 'weight': 0
                    server | there is no server x | 'drain', 'server': 'a,x'
                    server | "a," has an empty name | 'drain', 'server': 'a,', 'system': 'b'
                    system | with commas, as in a,b | 'drain', 'server': 'a', 'system': 'b'
                    system | with commas, as in a,b | 'undrain', 'server': 'a', 'system': 'b', 'datum': 'c'
                    server | on each of them | 'drain', 'server': 'a,b', 'for_reboot': true
                    datum | flip status --all | 'disable', 'datum': '9'
                    server | already | 'server add', 'server': 'b', 'address': 'x'
                    key | there is no key | 'key use', 'key': '12345678'
                    configuration | servers | 'apply', 'configuration': '{}'
                    """)
    void aWrongRequestNamesItsField(String field, String words, String command) {
        Throwable failure = catchThrowable(() -> cluster.order("'command': " + command));

        assertThat(Throwables.getRootCause(failure))
                .hasMessageContaining(words)
                .isInstanceOfSatisfying(
                        BadRequestException.class, it -> assertThat(it.field()).isEqualTo(field));
        assertThat(cluster.now().revision())
                .isEqualTo(cluster.settings.clusterSpec().configuration().version());
    }

    @Test
    void aServerAsksOnlyForItsOwnRebootAndGetsItOnlyWithASpareVote() {
        String reboot = DRAIN + ", 'for_reboot': true";
        assertThat(catchThrowable(() -> cluster.order(reboot.replace("'a'", "'b'"))))
                .hasMessageContaining("only b itself");
        cluster.silent = Set.of(new ServerId("c"));
        assertThat(catchThrowable(() -> cluster.order(reboot))).hasMessageContaining("lacks the vote of c");
        cluster.silent = Set.of();

        CommandResponse answer = cluster.order(reboot);

        assertThat(answer.complete()).isTrue();
        assertThat(answer.message()).startsWith("a is drained for a reboot: ");
        cluster.order("'command': 'undrain', 'server': 'a'");
        assertThat(orders()).isEmpty();
    }

    @Test
    void aDrainMovesOneGroupAtATimeAndLeavesOnlyItself() {
        loadA();
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        cluster.arrival = moves -> sizes.add(moves.size());

        CommandResponse answer = cluster.order(DRAIN);

        assertThat(sizes).startsWith(1, 1, 0);
        assertThat(answer.message()).startsWith("a is drained: 1, 2 moved from a to ");
        assertThat(orders()).extracting(Order::kind).containsExactly(Kind.MOVE, Kind.DRAIN);
    }

    @Test
    void aDrainOfSeveralServersMovesEachGroupOnce() {
        CommandResponse answer = cluster.order("'command': 'drain', 'server': 'a,b'");

        assertThat(answer.message()).startsWith("a, b are drained: ");
        assertThat(answer.moves()).extracting(it -> it.datum()).containsExactlyInAnyOrder("1", "2");
        assertThat(answer.moves()).allMatch(it -> it.to().equals(List.of("c")));
        assertThat(answer.undo()).isEqualTo("flip undrain a,b");
        assertThat(orders()).extracting(Order::kind).containsExactly(Kind.DRAIN, Kind.DRAIN);

        CommandResponse back = cluster.order("'command': 'undrain', 'server': 'a,b,c'");

        assertThat(back.message()).startsWith("a is back in service; b is back in service; c is not drained");
        assertThat(back.undo()).isEqualTo("flip drain a,b");
        assertThat(orders()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAIN, DRAIN + ", 'for_reboot': true", "'command': 'resume'"})
    void aCommandDoesNotWaitForADatumThatWasBrokenBefore(String command) {
        cluster.exclusions = ImmutableSortedSet.of(new Exclusion(new ServerId("c"), "job", "2"));
        cluster.arrival =
                moves -> moves.stream().noneMatch(it -> it.datum().datum().equals("2"));

        assertThat(cluster.order(command).complete()).isTrue();
    }

    @Test
    @Tag("slow")
    void aRepeatedDrainWaitsForEarlierMovesAlthoughAnotherServerHasGivenUpOnTheSystem() {
        cluster.conditions = Map.of(
                new ServerId("c"),
                new ServerConditions(ImmutableSortedMap.of(), ImmutableSortedSet.of("job"), ImmutableSortedSet.of()));
        cluster.order(DRAIN);
        cluster.arrival = List::isEmpty;

        assertThat(cluster.order(DRAIN).message()).contains("have not reached their new servers yet");
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAIN, DRAIN + ", 'at_once': true"})
    void aDrainThatFailsAtABrokenDatumSuggestsToDisableIt(String command) {
        cluster.arrival = moves -> {
            cluster.arrival = later -> later.stream().noneMatch(moves::contains);
            cluster.exclusions = ImmutableSortedSet.of(new Exclusion(
                    moves.get(0).to().get(0), "job", moves.get(0).datum().datum()));
            return false;
        };

        CommandResponse answer = cluster.order(command);

        assertThat(answer.complete()).isFalse();
        assertThat(answer.message())
                .contains("has failed to acquire 1")
                .endsWith("If job/1 is broken anyway, set it aside with `flip disable job 1`, and drain again");
    }

    @Test
    void aDrainOfAllServersIsRefusedBeforeItsFirstStep() {
        long before = cluster.now().revision();

        assertThat(catchThrowable(() -> cluster.order("'command': 'drain', 'server': 'a,b,c'")))
                .hasMessageContaining("no other server is ready");
        assertThat(cluster.now().revision()).isEqualTo(before);
    }

    @Test
    void anUndrainOfOneServerStopsTheDrainOfSeveral() {
        cluster.arrival = moves -> {
            cluster.arrival = later -> true;
            return cluster.order("'command': 'undrain', 'server': 'b'").complete();
        };

        assertThat(cluster.order("'command': 'drain', 'server': 'a,b'").message())
                .contains("somebody has cancelled it");
        assertThat(orders()).isEmpty();
    }

    @Test
    void oneSystemIsDrainedFromSeveralServers() {
        assertThat(cluster.order("'command': 'drain', 'server': 'a,b', 'system': 'job'")
                        .message())
                .startsWith("a, b are drained of job");
        assertThat(cluster.order("'command': 'undrain', 'server': 'a,b', 'system': 'job'")
                        .message())
                .startsWith("a, b may hold job again");
        assertThat(orders()).isEmpty();
    }

    @Test
    void aDisabledGroupIsOnNoServerUntilItIsEnabled() {
        CommandResponse answer = cluster.order("'command': 'disable', 'datum': '1', 'reason': 'broken'");

        assertThat(answer.message()).startsWith("job/1 is disabled (broken)");
        assertThat(answer.moves())
                .singleElement()
                .matches(it -> it.datum().equals("1") && it.to().isEmpty());
        assertThat(catchThrowable(() -> cluster.order("'command': 'move', 'datum': '1', 'server': 'b'")))
                .hasMessageContaining("first run `flip enable`");
        assertThat(cluster.commandExecutor.explain("", "1").wouldMove())
                .containsExactly("nowhere until you run `flip enable`");
        assertThat(cluster.commandExecutor.explain("", "1").servers())
                .extracting(Explanation.Candidate::obstacle)
                .contains("ruled out by `flip disable`");
        assertThat(cluster.order(DRAIN).complete()).isTrue();

        CommandResponse back = cluster.order("'command': 'enable', 'datum': '1'");

        assertThat(back.message()).startsWith("job/1 is enabled: 1 went to ");
        assertThat(cluster.order("'command': 'enable', 'datum': '1'").outcome()).isEqualTo(CommandResponse.UNCHANGED);
    }

    @Test
    void oneEnableIsEnoughForTwoDisabledGroupsThatWereJoined() {
        cluster.order("'command': 'disable', 'datum': '1'");
        cluster.order("'command': 'disable', 'datum': '3', 'reason': 'broken'");
        String joined = InstantCluster.FILE.replace("[\"1\", ", "[").replace("[\"3\"", "[\"1\", \"3\"");
        cluster.order("'command': 'apply', 'configuration': " + new JsonPrimitive(joined.formatted(folder)));
        assertThat(orders()).extracting(Order::group).containsExactly("g", "g");

        cluster.order("'command': 'enable', 'datum': '1'");

        assertThat(orders()).isEmpty();
    }

    @Test
    void aDrillSaysWhyItLeavesOutADisabledGroup() {
        cluster.order("'command': 'disable', 'datum': '1'");

        assertThat(cluster.order("'command': 'drill', 'dry_run': true").warnings())
                .containsExactly("job/1 is disabled");
    }

    @Test
    void aServerThatHasBeenDeadSinceTheStartDoesNotPreventADisable() {
        cluster.versions.put(new ServerId("c"), AgentVersion.UNKNOWN);

        assertThat(cluster.order("'command': 'disable', 'datum': '1'").complete())
                .isTrue();
    }

    @Test
    void thePreviewOfANewServerShowsTheShareThatItGets() {
        cluster.order("'command': 'data add', 'system': 'job', 'data': ['5', '6', '7', '8', '9']");
        String add = "'command': 'server add', 'server': 'd', 'address': '127.0.0.1:4'";
        Agreed before = cluster.now();

        CommandResponse preview = cluster.order(add + ", 'dry_run': true");
        cluster.order(add);

        Agreed after = cluster.now();
        List<Move> moves = Move.between(before.clusterSpec(), before.view(), after.clusterSpec(), after.view());
        assertThat(preview.moves()).hasSize(2).isEqualTo(CommandResponse.Moved.of(moves, after.clusterSpec()));
        assertThat(preview.message()).endsWith(" to d, once d has joined");
    }

    @Test
    void aNewServerGetsItsWeight() {
        cluster.order("'command': 'server add', 'server': 'd', 'address': '127.0.0.1:4', 'weight': 3");

        assertThat(cluster.document.weight(new ServerId("d"))).isEqualTo(3);
    }

    @Test
    void manyGroupsAreDrainedTogether() {
        cluster.order("'command': 'data add', 'system': 'job', 'data': "
                + IntStream.range(0, 120).mapToObj(it -> "'x" + it + "'").toList());
        long before = cluster.now().revision();

        assertThat(cluster.order(DRAIN).revision()).isEqualTo(before + 1);
    }

    @Test
    void anUndrainStopsADrainThatIsUnderWay() {
        List<Order> before = loadA();
        cluster.arrival = moves -> {
            cluster.arrival = later -> true;
            return cluster.order("'command': 'undrain', 'server': 'a'").complete();
        };

        CommandResponse answer = cluster.order(DRAIN);

        assertThat(answer.complete()).isFalse();
        assertThat(answer.message()).contains("cancelled");
        assertThat(orders()).isEqualTo(before);
    }

    private void moveAsAnotherOperator() {
        Order move = new Order(Order.Kind.MOVE, "c", "job", "2", new Order.Metadata("bob", 1, 0, ""));
        cluster.document = new DocumentDraft(cluster.document, cluster.now().view())
                .addAll(List.of(move))
                .build("bob", "2 is moved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'command': 'data add', 'data': ['5']", DRAIN, DRILL})
    void aCommandThatIsOvertakenTriesAgainAndKeepsTheOtherChange(String command) {
        cluster.beforeProposal = this::moveAsAnotherOperator;

        assertThat(cluster.order(command).outcome()).isEqualTo(CommandResponse.DONE);

        assertThat(orders()).extracting(Order::kind).contains(Order.Kind.MOVE);
    }

    @Test
    void aPreviewedCommandThatIsOvertakenIsRefused() {
        cluster.beforeProposal = this::moveAsAnotherOperator;

        assertThat(catchThrowable(() -> cluster.order("'command': 'data add', 'data': ['5'], 'revision': "
                        + cluster.now().revision())))
                .hasMessageContaining("another change came first: 2 is moved");
    }

    @Test
    void aCommandThatIsOvertakenGivesUpWhenItsTimeIsOver() {
        InstantCluster hurried = new InstantCluster(folder, "127.0.0.1", Duration.ZERO);
        moveAsAnotherOperator();
        hurried.beforeProposal = () -> hurried.document = cluster.document;

        assertThat(catchThrowable(() -> hurried.order("'command': 'data add', 'data': ['5']")))
                .hasMessageContaining("another change came first");
    }

    @Test
    void severalItemsAreDisabledAndEnabledInOneChange() {
        long before = cluster.now().revision();

        CommandResponse disabled = cluster.order("'command': 'disable', 'datum': '1,3,4'");

        assertThat(disabled.message()).startsWith("job/1, job/g are disabled");
        assertThat(disabled.undo()).isEqualTo("flip enable job 1 g");
        assertThat(disabled.revision()).isEqualTo(before + 1);
        assertThat(orders()).extracting(Order::group).containsExactly("1", "g");

        CommandResponse enabled = cluster.order("'command': 'enable', 'system': 'job', 'datum': '1,2,g'");

        assertThat(enabled.message()).startsWith("job/1, job/g are enabled (job/2 is not disabled)");
        assertThat(enabled.undo()).isEqualTo("flip disable job 1 g");
        assertThat(orders()).isEmpty();
    }

    @Test
    void anUndrainThatTheNextStepOfTheDrainOvertakesStillEndsIt() {
        cluster.beforeProposal = () -> placeDrainStep("g");
        placeDrainStep("1");

        cluster.order("'command': 'undrain', 'server': 'a'");

        assertThat(orders()).isEmpty();
    }

    @Test
    void aStepOfADrainDoesNotPassItsOwnTimeLimitOffAsThatOfTheDrain() {
        placeDrainStep("1");

        assertThat(cluster.commandExecutor.config().orders())
                .singleElement()
                .asString()
                .contains("a is being drained")
                .doesNotContain("until");
    }

    private void placeDrainStep(String group) {
        View view = cluster.now().view();
        long now = System.currentTimeMillis();
        Order.Metadata note = new Order.Metadata("ann", now, now + 600_000, "");
        cluster.document = new DocumentDraft(cluster.document, view)
                .add(new Order(Kind.DRAIN_STEP, "a", "job", group, note))
                .build("ann", "a step");
    }

    @Test
    void aDrainOfOneJobOutlastsThatOfItsServer() {
        cluster.order("'command': 'drain', 'server': 'a', 'datum': '2', 'reason': 'a step of its drain'");
        cluster.order(DRAIN);

        assertThat(cluster.order("'command': 'undrain', 'server': 'a'").message())
                .matches(
                        "a is back in service; its drain of job/2 stays until `flip undrain a job 2`: 1 moved from . to a");
        assertThat(orders()).extracting(Order::kind).containsExactly(Kind.BAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'move', 'datum': '1', 'server': 'c'", "'drain', 'server': 'a'"})
    void aDrillReturnsToTheOwnerAndKeepsTheOperatorsOrder(String order) {
        cluster.order("'command': " + order);
        List<Order> before = orders();
        List<String> owner = cluster.commandExecutor.explain("", "1").owners();
        List<List<String>> owners = new CopyOnWriteArrayList<>();
        List<Order> seen = new CopyOnWriteArrayList<>();
        cluster.arrival = moves -> seen.addAll(orders())
                && owners.add(cluster.commandExecutor.explain("", "1").owners());

        assertThat(cluster.order(DRILL).complete()).isTrue();

        assertThat(owners).hasSize(2).doesNotHaveDuplicates().last().isEqualTo(owner);
        assertThat(orders()).isEqualTo(before);
        assertThat(seen)
                .filteredOn(it -> it.kind() == Kind.DRILL)
                .singleElement()
                .matches(it -> it.note().untilMillis() > 0, "ends by itself");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                DRAIN,
                DRILL,
                "'command': 'move', 'datum': '1', 'server': 'b'",
                "'command': 'drain', 'server': 'a', 'system': 'job'"
            })
    void nothingIsTakenFromAServerThatRunsOnFormerSettings(String order) {
        cluster.outdated = Set.of(new ServerId("a"));

        assertThatThrownBy(() -> cluster.order(order)).hasMessageContaining("job/1 could be left without an owner");
        assertThat(orders()).isEmpty();
        assertThat(cluster.order("'command': 'drain', 'server': 'b'").complete())
                .isTrue();
    }

    @Test
    void aRepeatedOrderWarnsIfItLosesItsEnd() {
        cluster.order(DRAIN + ", 'for': '1h'");
        assertThat(cluster.order(DRAIN + ", 'for': '2h'").message()).isEqualTo("a is drained for 2h");

        assertThat(cluster.order(DRAIN).message()).contains("It no longer ends by itself");
    }

    @Test
    void aFailbackThatMovesNothingSaysSo() {
        cluster.order("'command': 'failback', 'system': 'job'");
        assertThat(cluster.order("'command': 'failback'").message()).endsWith("nothing moves now");

        cluster.order(DRAIN);

        assertThatThrownBy(() -> cluster.order("'command': 'failback', 'datum': '1'"))
                .hasMessageContaining("the preferred server a cannot take job/1 back now");
    }

    @Test
    void aFailbackThatMovesNothingNamesTheUnhealthyServer() {
        assertThat(cluster.order("'command': 'failback'").warnings()).isEmpty();

        reports("a", HealthCondition.of(Fitness.UNFIT, "dead"));

        assertThat(cluster.order("'command': 'failback'").warnings())
                .containsExactly("a is unhealthy, so it cannot serve system job: dead");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'dry_run': true", "'system': 'job', 'dry_run': true", "'system': 'job'"})
    void aFailbackNamesTheMovesThatItEnds(String fields) {
        cluster.order("'command': 'move', 'datum': '1', 'server': 'c', 'author': 'ann', 'reason': 'a noisy tenant'");
        cluster.order("'command': 'move', 'datum': '2', 'server': 'b'");
        cluster.order("'command': 'drain', 'server': 'b', 'system': 'job', 'datum': '3'");

        assertThat(cluster.order("'command': 'failback', " + fields).warnings())
                .satisfiesExactly(
                        it -> assertThat(it)
                                .startsWith("the failback ends this override: job/1 is moved to c since ")
                                .contains("ann")
                                .endsWith(": a noisy tenant"),
                        it -> assertThat(it).contains("job/2 is moved to b"));
    }

    @Test
    void aMoveToAnUnhealthyServerWarnsOfIt() {
        ServerConditions dead = new ServerConditions(
                ImmutableSortedMap.of("job", HealthCondition.of(Fitness.UNFIT, "dead")),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of());
        cluster.conditions = Map.of(new ServerId("a"), dead, new ServerId("b"), dead, new ServerId("c"), dead);

        assertThat(cluster.order("'command': 'move', 'datum': '1', 'server': 'b'")
                        .warnings())
                .containsExactly("b is unhealthy, so it cannot serve system job: dead");
    }

    @Test
    void aRepeatedMoveIsUndoneByAFailback() {
        String move = "'command': 'move', 'datum': '1', 'server': 'c'";
        cluster.order(move);

        assertThat(cluster.order(move + ", 'reason': 'again'").undo()).isEqualTo("flip failback job 1");
    }

    @Test
    void theExplanationSaysThatAWaitEndsByItself() {
        ClusterSpec document = cluster.document;
        reports("a", HealthCondition.of(Fitness.UNFIT, "dead"));
        View before = cluster.now().view();
        reports("a", HealthCondition.FIT.withReady(false).withReason("it has flapped"));
        View facts = cluster.now().view();
        View view = facts.with(PlacementRules.place(document, before, document, facts));

        assertThat(Explanation.of(new Forecaster(document, view, cluster.observations()), cluster.elections, "", "1")
                        .wouldMove())
                .contains("to a when its wait is over, or after `flip failback job`");
    }

    @Test
    void theExplanationPromisesNoFailbackPastAWaitingServer() {
        ClusterSpec document = cluster.document;
        ServerConditions dead = new ServerConditions(
                ImmutableSortedMap.of("job", HealthCondition.of(Fitness.UNFIT, "dead")),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of());
        cluster.conditions = Map.of(new ServerId("a"), dead, new ServerId("b"), dead);
        View before = cluster.now().view();
        cluster.conditions = Map.of();
        reports("a", HealthCondition.FIT.withReady(false).withReason("it has flapped"));
        View facts = cluster.now().view();
        View view = facts.with(PlacementRules.place(document, before, document, facts));

        assertThat(Explanation.of(new Forecaster(document, view, cluster.observations()), cluster.elections, "", "1")
                        .wouldMove())
                .containsExactly(
                        "to a when its wait is over, or after `flip failback job`",
                        "to b if c fails, is stopped or is drained");
    }

    @Test
    void aDryRunSaysWhatWouldNotBeServed() {
        cluster.order("'command': 'drain', 'server': 'b'");
        cluster.order("'command': 'drain', 'server': 'c'");
        reports("a", HealthCondition.of(Fitness.UNFIT, "dead"));

        CommandResponse pause = cluster.order("'command': 'pause', 'dry_run': true");
        CommandResponse undrain = cluster.order("'command': 'undrain', 'server': 'b', 'dry_run': true");

        assertThat(Unserved.sentences(pause.unserved()))
                .containsExactly("1 and 3 more would not be served: a is unhealthy");
        assertThat(undrain.unserved()).isEmpty();
    }

    @Test
    void theDryRunOfAFailbackToAnUnhealthyServerPromisesNoMove() {
        reports("a", HealthCondition.of(Fitness.UNFIT, "dead"));

        CommandResponse answer = cluster.order("'command': 'failback', 'dry_run': true");

        assertThat(answer.message()).isEqualTo("dry run: nothing would fail back now");
        assertThat(answer.warnings()).singleElement().asString().contains("dead");
    }

    private void reports(String server, HealthCondition health) {
        cluster.conditions = Map.of(
                new ServerId(server),
                new ServerConditions(
                        ImmutableSortedMap.of("job", health), ImmutableSortedSet.of(), ImmutableSortedSet.of()));
    }

    @Test
    void aSingletonGoesByItsDatumAndASharedNameNeedsItsSystem() {
        String singleton =
                "\"z\": {\"type\": \"singleton\", \"alive\": \"up\", \"down\": \"down\", \"data\": [\"db\", \"g\"]}, ";
        String file = InstantCluster.FILE
                .formatted(folder)
                .replace("[\"job\"]", "[\"job\", \"z\"]")
                .replace("\"job\": {", singleton + "\"job\": {");
        cluster.document = DocumentDraft.first(new AgreedSpecReader(new ServerId("a")).read(file));

        CommandResponse answer = cluster.order("'command': 'move', 'datum': 'db', 'server': 'c'");

        assertThat(answer.message()).startsWith("z/db is moved to c");
        assertThat(answer.undo()).isEqualTo("flip failback z db");
        assertThatThrownBy(() -> cluster.order("'command': 'failback', 'datum': 'g'"))
                .hasMessageContaining("specify one of [job, z]");
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAIN, DRILL})
    void theStepsOfACommandEndWithItsAgent(String command) {
        List<String> documents = new CopyOnWriteArrayList<>();
        cluster.arrival =
                moves -> documents.add(cluster.document.configuration().text());
        cluster.order(command);
        ServerId agent = new ServerId("a");
        List<Order> steps =
                new AgreedSpecReader(agent).read(documents.get(0)).revision().orders();
        long given = steps.get(0).note().atMillis();

        assertThat(new OrderTimers()
                        .check(agent, cluster.now().view(), steps, given, 0)
                        .orElseThrow()
                        .expired())
                .isEmpty();
        assertThat(new OrderTimers()
                        .check(new ServerId("b"), View.NONE, steps, given, 0)
                        .orElseThrow()
                        .expired())
                .isEqualTo(steps);
    }

    @Test
    void aBugAfterTheAgreementIsNoRefusal() {
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        Threads.setFailureHandler(reported::add);
        RuntimeException bug = new IllegalArgumentException("a bug");
        cluster.behind = () -> {
            throw bug;
        };

        Throwable failure = catchThrowable(() -> cluster.order(DRAIN));

        assertThat(failure.getCause())
                .hasMessageContainingAll("has taken effect", "internal error", "a bug")
                .isInstanceOfSatisfying(
                        CommandException.class, it -> assertThat(it.code()).isEqualTo(CommandException.UNKNOWN));
        assertThat(orders()).extracting(Order::kind).containsExactly(Kind.DRAIN);
        assertThat(reported).contains(bug);
    }

    @Test
    void aBugBetweenTwoStepsIsNoRefusalEither() {
        cluster.arrival = moves -> {
            throw new IllegalStateException("a bug");
        };

        Throwable failure = catchThrowable(() -> cluster.order(DRILL));

        assertThat(failure.getCause())
                .hasMessageContainingAll("may or may not have taken effect", "internal error")
                .isInstanceOfSatisfying(
                        CommandException.class, it -> assertThat(it.code()).isEqualTo(CommandException.UNKNOWN));
    }
}
