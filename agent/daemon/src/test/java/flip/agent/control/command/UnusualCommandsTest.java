package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import com.google.common.net.InetAddresses;
import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.CommandResponse;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.value.SharedSecrets;
import flip.agent.control.change.PlannedChange;
import flip.agent.control.file.ConfigReconciler;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.net.KeyRing;
import flip.agent.net.NetworkPaths;
import flip.agent.os.ShellQuoting;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Order;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Move;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Orders that overlap, come twice, or meet an attacker. */
class UnusualCommandsTest {
    private final InstantCluster cluster;

    UnusualCommandsTest(@TempDir Path folder) {
        cluster = new InstantCluster(folder);
    }

    private DocumentDraft draft() {
        return new DocumentDraft(cluster.document, cluster.now().view());
    }

    @Test
    void theFirstOfTwoNewKeysIsKeptIfItsProposalWins() {
        PlannedChange first = cluster.keys.add(new AddKey(""), false, cluster.now(), draft());
        cluster.keys.add(new AddKey(""), false, cluster.now(), draft());

        cluster.document = first.draft().build("a test", "a key");

        assertThat(cluster.keys.reconcile(cluster.now())).isTrue();
        assertThat(cluster.keys.report(cluster.now()).keys()).hasSize(2);
    }

    /** The server could switch later, to a key that the others have removed by then. */
    @Test
    void theUseOfAKeyIsNotUndoneWhileAServerHasNotFollowedIt() {
        cluster.order("'command': 'key add'");
        List<String> ids = cluster.document.revision().keyIds();
        cluster.keepKeys(new ServerId("b"));
        String use = "'command': 'key use', 'key': '%s'";
        assertThat(cluster.order(use.formatted(ids.get(1))).complete()).isFalse();

        String undo = use.formatted(ids.get(0));

        assertThatThrownBy(() -> cluster.order(undo)).hasMessageContaining("b has not switched to key " + ids.get(1));
        assertThat(cluster.order(undo + ", 'without': ['b']").complete()).isTrue();
    }

    @Test
    void anOrderEndsInTimeWhileAKeyIsMissing() {
        String own = KeyRing.id(cluster.settings.keys().values().get(0));
        Order.Metadata over = new Order.Metadata("a test", 1, 2, "");
        cluster.document = draft().keys(ImmutableList.of(own, "00000000"))
                .add(new Order(Order.Kind.PAUSE, "", "", "", over))
                .build("a test", "a lost key");

        try (ConfigReconciler configReconciler = cluster.commandExecutor.configReconciler()) {
            configReconciler.scheduleReconcile();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !cluster.document.revision().isPaused());
            assertThat(cluster.keys.problem()).get().asString().contains("lacks the cluster key");
        }
    }

    @Test
    void aConfirmedChangeIsNoRefusalIfTheAgentEndsAfterIt() {
        cluster.arrival = moves -> {
            throw new AgentUnavailableException("the agent ends");
        };

        CommandResponse answer = cluster.order("'command': 'drain', 'server': 'a', 'at_once': true");

        assertThat(answer.outcome()).isEqualTo(CommandResponse.DONE);
        assertThat(answer.complete()).isFalse();
        assertThat(answer.message()).contains("not known whether the servers have acted on it: the agent ends");
    }

    @Test
    void aRepeatedDrainWaitsForTheMovesOfTheFirst() {
        List<String> moved = cluster.order("'command': 'drain', 'server': 'a'").moves().stream()
                .map(CommandResponse.Moved::datum)
                .toList();
        List<Move> awaited = new CopyOnWriteArrayList<>();
        cluster.arrival = moves -> moves.isEmpty() || awaited.addAll(moves);

        cluster.order("'command': 'drain', 'server': 'a', 'reason': 'again'");

        assertThat(moved).isNotEmpty();
        assertThat(awaited).extracting(it -> it.datum().datum()).containsAll(moved);
    }

    @Test
    @Tag("slow")
    void aCommandThatChangesNothingIsIncompleteWhileAServerIsBehind() {
        cluster.behind = () -> List.of(new ServerId("b"));

        CommandResponse answer = cluster.order("'command': 'resume'");

        assertThat(answer.outcome()).isEqualTo(CommandResponse.UNCHANGED);
        assertThat(answer.complete()).isFalse();
        assertThat(answer.message()).contains("b may still be using the previous configuration");
    }

    @Test
    void aResumeWaitsForRestartsWithNewSettings() {
        cluster.order("'command': 'pause'");
        AtomicInteger questions = new AtomicInteger();
        cluster.hasRestarted = () -> questions.incrementAndGet() > 1;

        CommandResponse answer = cluster.order("'command': 'resume'");

        assertThat(answer.complete()).isTrue();
        assertThat(questions).hasValue(2);
    }

    @Test
    void aRecordedQuestionAboutKeysIsAnsweredOnce() {
        ServerId b = new ServerId("b");

        long answers = IntStream.range(0, 3_000)
                .filter(it ->
                        cluster.keys.received(b, new Message.KeysWanted(7)).isPresent())
                .count();

        assertThat(answers).isEqualTo(1);
        assertThat(cluster.keys.received(b, new Message.KeysWanted(8))).isPresent();
    }

    @Test
    void noSuggestedCommandHasANameThatAShellWouldRun() {
        cluster.order("'command': 'data add', 'system': 'job', 'data': ['$(reboot)']");
        String ban = "'command': 'drain', 'system': 'job', 'datum': '$(reboot)', 'server': ";
        cluster.order(ban + "'a'");

        assertThat(cluster.order(ban + "'b'").undo()).isEqualTo("flip undrain b job '$(reboot)'");
        assertThatThrownBy(() -> cluster.order(ban + "'c'")).hasMessageMatching(".*; `flip why [^A ]+` shows why");
    }

    @Test
    void aCopiedFileOfKeysIsMadePrivateAndOverridesTheConfiguredKey() throws IOException {
        Files.writeString(cluster.keys.file(), "[\"a newer key, just as long\"]");
        Files.setPosixFilePermissions(cluster.keys.file(), PosixFilePermissions.fromString("rw-r--r--"));

        cluster.keys.load();

        assertThat(Files.getPosixFilePermissions(cluster.keys.file()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(cluster.keys.secrets()).containsExactly("a newer key, just as long");
        assertThat(cluster.keys.warning()).get().asString().contains("flip config --save");
        cluster.keys.fileHas(new SharedSecrets(ImmutableList.of("a newer key, just as long")));
        assertThat(cluster.keys.warning()).isEmpty();
    }

    @Test
    void noSuggestedCommandHasANameThatLooksLikeAnOption() {
        assertThatThrownBy(() -> cluster.order("'command': 'server add', 'server': '--json', 'address': '127.0.0.1:4'"))
                .hasMessageContaining("must not begin with a hyphen");
        assertThat(ShellQuoting.flip("server", "remove", "--json")).isEqualTo("flip server remove -- --json");
    }

    @Test
    void aKeyIsNotCalledRemovedFromAServerThatIsLeftOut() {
        String undo = cluster.order("'command': 'key add'").undo();
        String id = undo.replace("flip key remove ", "");

        assertThat(cluster.order("'command': 'key remove', 'without': ['c'], 'key': '" + id + "'")
                        .message())
                .contains("is removed, except on c", "before its next start");
    }

    @Test
    void aKeyThatADocumentNamesTwiceIsRemovedAtOnce() {
        String added = cluster.order("'command': 'key add'").undo().replace("flip key remove ", "");
        String own = cluster.document.revision().keyIds().get(0);
        cluster.document = draft().keys(ImmutableList.of(own, added, added)).build("a test", "twice");

        cluster.order("'command': 'key remove', 'key': '" + added + "'");

        assertThat(cluster.document.revision().keyIds()).containsExactly(own);
    }

    @Test
    void aServerThatJoinsWithTheRightKeyNoLongerDependsOnItsFile() {
        String own = cluster.settings.keys().values().get(0);
        cluster.document = draft().keys(ImmutableList.of(KeyRing.id(own))).build("a test", "a key");

        assertThat(cluster.keys.reconcile(cluster.now())).isTrue();

        assertThat(cluster.keys.file()).content().contains(own);
    }

    @Test
    void aWeakKeyThatOnlyDataDirHasIsAProblemExceptOnLoopback(@TempDir Path folder) throws IOException {
        InstantCluster real = new InstantCluster(folder, "10.0.0.1");
        for (ClusterKeys keys : List.of(real.keys, cluster.keys)) {
            Files.writeString(keys.file(), "[\"a key of sixteen or more\", \"secret\"]");
            keys.load();
        }

        assertThat(real.keys.problem())
                .get()
                .asString()
                .contains("can be guessed", "`flip key remove " + KeyRing.id("secret") + "`")
                .doesNotContain("secret");
        assertThat(cluster.keys.problem()).isEmpty();
    }

    @Test
    void addressesAndPortsThatWouldCutServersOffAreRefused(@TempDir Path other) {
        InstantCluster three = new InstantCluster(other);
        String file = InstantCluster.FILE.formatted(other);

        assertThat(refusalOf(three, file.replaceFirst("127.0.0.1", "192.0.2.77")))
                .get()
                .asString()
                .contains("gives a the `ip` 192.0.2.77");
        assertThat(refusalOf(three, file.replace("\"port\": ", "\"port\": 220")))
                .get()
                .asString()
                .contains("would leave no quorum");
        assertThat(refusalOf(three, file.replace("\"port\": 3", "\"port\": 4"))).isEmpty();
    }

    @Test
    void aFileWithoutTheLastWorkingPathIsRefused(@TempDir Path other) {
        InstantCluster three = new InstantCluster(other);
        three.lostPaths = List.of(new NetworkPaths.LostPath(new ServerId("b"), InetAddresses.forString("127.0.0.1")));

        assertThat(refusalOf(three, InstantCluster.FILE.formatted(other)))
                .get()
                .asString()
                .contains("leaves b only network paths that have failed");
    }

    private static Optional<String> refusalOf(InstantCluster of, String file) {
        return of.commandExecutor
                .validator()
                .validate(of.now(), new AgreedSpecReader(of.settings.self()).read(file), false)
                .refusal();
    }
}
