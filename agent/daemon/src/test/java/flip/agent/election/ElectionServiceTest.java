package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.ElectionReport.LockReport;
import flip.agent.api.EventRecord;
import flip.agent.api.Problem;
import flip.agent.config.value.ElectionSettings;
import flip.agent.os.FileAccess;
import flip.agent.os.ProcFs;
import flip.agent.telemetry.EventJournal;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Witness;
import flip.systems.election.NodeState;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.GroupPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The election socket, with a real elector. */
@Timeout(60)
class ElectionServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PERMIT = "{'event':'permit','n':1}";
    private static final String PING = "{'op':'ping','n':1}";

    /** The ttl outlasts any test. */
    private static final String EXCLUSIVE_JOIN = "{'op':'join','ref':1,'path':'/1','ttl':120,'exclusive':'SELF'}";

    private final BlockingQueue<Throwable> broken = new LinkedBlockingQueue<>();
    private volatile Function<SocketChannel, String> users = ElectionSocket::peerUser;
    private final ElectionService service = newService();
    private final List<LineClient> clients = new ArrayList<>();
    private final Path folder;
    private final Path socket;

    ElectionServiceTest(@TempDir Path folder) {
        this.folder = folder;
        socket = folder.resolve("run/socket");
        service.assumeNoEarlierPermits();
        service.bridge().stateChanged(NodeStates.up(NodeStates.A));
        service.listen(new ElectionSettings(socket, true), folder);
    }

    @AfterEach
    void stop() throws IOException {
        service.close();
        for (LineClient client : clients) {
            client.close();
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theDocumentedConversationTakesPlace() throws IOException {
        LineClient client = connect();
        client.send("{'op':'join','ref':1,'path':'/db','id':'web1','value':'é','ttl':60.5}");

        assertThat(client.next("selected")).isEqualTo("{'event':'selected','ref':1,'token':'7000001'}");
        assertThat(client.ping()).isEqualTo(PERMIT);
        assertThat(client.send("{'op':'watch','ref':2,'path':'/db'}").next())
                .isEqualTo(
                        "{'event':'changed','ref':2,'leader':{'id':'web1','value':'é','server':'a','token':'7000001'}}");
        assertThat(client.send("{'op':'leave','ref':1}").next()).isEqualTo("{'event':'left','ref':1}");
        assertThat(client.next()).isEqualTo("{'event':'changed','ref':2,'leader':null}");
    }

    @Test
    void theLockOfAKilledLeaderIsFreeLongBeforeItsTtl() throws Exception {
        String user = System.getProperty("user.name");
        Process leader = RemoteLeader.start(socket, EXCLUSIVE_JOIN);
        try {
            await().atMost(TIMEOUT).until(() -> service.report().lock("/1").isPresent());
            assertThat(service.report().clusterLocks())
                    .containsExactly(new LockReport("/1", "a", "", "7000001", 120_000, user, leader.pid(), true, 0));
            LineClient successor = connect().send(join(1));
            successor.next("changed");
            assertThat(leader.getInputStream().read()).as("it has a permit").isEqualTo('\n');

            leader.destroyForcibly();

            assertThat(successor.next("selected")).contains("'token':'7000002'");
        } finally {
            leader.destroyForcibly();
        }
    }

    @Test
    void aClosedConnectionFreesItsLockOnlyWithTheExit() throws Exception {
        Process leader = RemoteLeader.start(socket, EXCLUSIVE_JOIN);
        try {
            await().atMost(TIMEOUT).until(() -> service.report().locks() == 1);

            leader.getOutputStream().close();
            await().atMost(TIMEOUT).until(() -> service.report().connections() == 0);

            assertThat(service.report().lock("/1")).isPresent();
            leader.destroyForcibly();
            await().atMost(TIMEOUT).until(() -> service.report().clusterLocks().isEmpty());
        } finally {
            leader.destroyForcibly();
        }
    }

    @Test
    void theExitOfAProxyFreesNothing() throws Exception {
        String client = ProcFs.identity(ProcessHandle.current().pid()).orElseThrow();
        Process proxy = RemoteLeader.start(socket, EXCLUSIVE_JOIN.replace("SELF", client));
        Process direct = RemoteLeader.start(socket, EXCLUSIVE_JOIN.replace("/1", "/2"));
        try {
            assertThat(List.of(
                            proxy.getInputStream().read(),
                            direct.getInputStream().read()))
                    .containsOnly((int) '\n');

            proxy.destroyForcibly().waitFor();
            await().atMost(TIMEOUT).until(() -> service.report().connections() == 1);
            direct.destroyForcibly();
            await().atMost(TIMEOUT).until(() -> service.report().lock("/2").isEmpty());

            assertThat(service.report().lock("/1")).isPresent();
        } finally {
            proxy.destroyForcibly();
            direct.destroyForcibly();
        }
    }

    @Test
    void aRefusalNamesTheMaxTtlAlsoAfterALowering() throws IOException {
        LineClient leader = connect();
        leader.send(join(1)).next("selected");
        LineClient waiting = connect();
        waiting.send(join(1)).next("changed");

        service.bridge().stateChanged(NodeStates.up(Duration.ofMillis(2500), NodeStates.A));

        assertThat(leader.next("resign")).contains("'reason':'max_ttl'");
        assertThat(waiting.next("error")).contains("'ref':1,'code':'invalid'", "from 2 to 2.5", "'max_ttl':2.5}");
        assertThat(waiting.send(join(2)).next()).contains("'ref':2,'code':'invalid'", "'max_ttl':2.5}");
    }

    @Test
    void withAGatewayAsWitnessNobodyIsACandidate() throws IOException {
        LineClient leader = connect();
        leader.send(join(1)).next("selected");

        service.bridge().witnessChanged(new Witness.Gateway("10.0.0.254"));

        assertThat(leader.next("error")).contains("'code':'closed'", "a gateway witness");
        LineClient next = connect();
        assertThat(next.send(join(1)).next()).contains("'code':'invalid'", "'ref':1", "use a storage witness");
        assertThat(next.send("{'op':'watch','ref':2,'path':'/1'}").next()).contains("'changed'", "'leader':null");

        service.bridge().witnessChanged(Witness.NONE);

        assertThat(connect().send(join(1)).next("selected")).contains("'ref':1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
    {'op':'drain'}                               | op must be join, watch, leave or ping
    {'op':'ping'}                                | n must be a whole number from 0 to
    {'op':'ping','n':9007199254740992}           | 0 to 9007199254740991
    {'op':'ping','n':-1}                         | n must be a whole number
    {'op':'ping','n':'1'}                        | n must be a whole number
    {'op':'ping','n':1,'n':2}                    | n must be given only once
    {'op':'leave','ref':1.5}                     | ref must be a whole number
    {'op':'leave','ref':4}                       | ref must name a candidate
    {'op':'watch','ref':4,'path':'/a','ttl':2}   | no field ttl; its fields are op, ref, path
    {'op':'join','ref':4}                        | path must have 1 to 128
    {'op':'join','ref':4,'path':'/a','id':null}  | id must be a string
    {'op':'join','ref':4,'path':'/a','id':'*'}   | id must be at most 64 bytes
    {'op':'join','ref':4,'path':'/','value':'*'} | value must be at most 512 bytes
    {'op':'join','ref':4,'path':'/a','ttl':1.99} | from 2 to 120
    {'op':'join','ref':4,'path':'/a','ttl':1e99} | from 2 to 120
    {'op':'join','ref':4,'path':'/a','ttl':'9'}  | from 2 to 120
    """)
    void aWrongFieldIsRefusedWithItsBound(String line, String message) throws IOException {
        LineClient client = connect();

        String answer = client.send(line.replace("*", "é".repeat(257))).next();

        assertThat(answer).contains("'code':'invalid'", message);
        assertThat(answer.contains("'ref':4")).isEqualTo(line.contains("'ref':4"));
        assertThat(client.ping()).isEqualTo(PERMIT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{op:'ping'}",
                "{'op':ping}",
                "{'n':01}",
                "{'n':1,}",
                "{}{}",
                "{} //",
                "{'op':'\t'}"
            })
    void aBrokenLineClosesOnlyItsConnection(String line) throws IOException {
        LineClient other = connect();
        LineClient client = connect();

        assertThat(client.send(line).next()).contains("'code':'closed'", "one JSON object");

        assertThatThrownBy(client::next).isInstanceOf(IOException.class);
        assertThat(other.ping()).isEqualTo(PERMIT);
    }

    @Test
    void aLineMustBeInUtf8() {
        assertThatThrownBy(() ->
                        RequestParser.parse("{\"op\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1), process -> {}))
                .hasMessageContaining("UTF-8");
    }

    @Test
    void aLineMayHave4096Bytes() throws IOException {
        LineClient client = connect();
        String longest = "%4096s".formatted(PING);

        assertThat(client.send(longest).next()).isEqualTo(PERMIT);
        assertThat(client.send(longest + " ").next()).contains("'closed'", "4096 bytes");
    }

    @Test
    void aUserAtItsShareIsNamedAndLocksNobodyElseOut() throws IOException {
        String user = "user " + System.getProperty("user.name") + " ";
        connectMany(255);
        assertThat(service.problems()).isEmpty();
        connectMany(1);

        assertThat(connect().next()).contains("'closed'", user, "256 connections");
        assertThat(service.problems())
                .map(Problem::message)
                .singleElement()
                .asString()
                .startsWith(user);
        users = connection -> "other";
        assertThat(connect().ping()).isEqualTo(PERMIT);

        clients.get(0).close();
        await().atMost(Duration.ofSeconds(5)).until(() -> service.problems().isEmpty());
    }

    @Test
    void aLookupThatHangsCostsNoPermit() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CompletableFuture<String> answer = new CompletableFuture<>();
        users = connection -> {
            asked.countDown();
            return answer.join();
        };
        connectMany(ConnectionQuota.POOL_SIZE);

        LineClient waiting = connect();
        asked.await();

        assertThat(clients.get(0).ping()).isEqualTo(PERMIT);
        answer.complete("slow");
        assertThat(waiting.ping()).isEqualTo(PERMIT);
    }

    @Test
    void aDeletedSocketComesBackAndItsLeaderStays() throws IOException {
        LineClient leader = connect();
        leader.send(join(1)).next("selected");

        Files.delete(socket);
        await().atMost(TIMEOUT).until(() -> Files.exists(socket));

        assertThat(connect().send("{'op':'watch','ref':1,'path':'/1'}").next()).contains("'token':'7000001'");
        assertThat(leader.ping()).isEqualTo(PERMIT);
        assertThat(service.problems()).isEmpty();
    }

    @Test
    void aSocketThatCannotComeBackIsAProblem() throws IOException {
        Files.move(Files.createFile(folder.resolve("file")), socket, StandardCopyOption.ATOMIC_MOVE);

        await().atMost(TIMEOUT).until(() -> !service.problems().isEmpty());

        assertThat(service.problems().get(0).message()).contains("is missing", "a file is in the way");
    }

    @Test
    @Tag("extras")
    void aThousandLargeJoinsNeedNoReadInBetween() throws IOException {
        LineClient client = connect();
        client.send(join(1)).next("selected");

        for (int ref = 2; ref <= 1000; ref++) {
            client.send(join(ref));
        }

        for (int ref = 2; ref <= 1000; ref++) {
            assertThat(client.next("selected")).contains("'ref':" + ref + ",");
        }
        assertThat(client.send(join(1001)).next()).contains("'ref':1001", "'limit'", "at most 1000");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(service.problems())
                        .singleElement()
                        .matches(it -> it.message()
                                .startsWith("user " + System.getProperty("user.name") + " gets no further")));
    }

    @Test
    void aLeaveCountsAlthoughTheProgramIsGoneBeforeItIsRead() throws Exception {
        LineClient client = connect();
        client.send(join(1)).next("selected");
        CountDownLatch closed = new CountDownLatch(1);
        service.bridge().attach(new FakeNode(task -> {
            Uninterruptibles.awaitUninterruptibly(closed);
            task.run();
        }));
        try (EventJournal journal = new EventJournal(folder)) {
            Events.recordIn(journal);

            // More than one batch, so the agent fails to write before it comes to the leave.
            client.send(PING + "\n{}".repeat(40) + "\n{'op':'leave','ref':1}").close();
            closed.countDown();

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(journal.after(0))
                            .extracting(EventRecord::message)
                            .anyMatch(it -> it.endsWith("the program has left")));
        }
    }

    @Test
    @Tag("extras")
    void aFlooderThatIsGoneLeavesNoBacklog() throws IOException {
        // Lines for 100 s.
        for (int i = 0; i < 20; i++) {
            connect().send("{}\n".repeat(10_000) + "{}").next();
        }
        await().atMost(TIMEOUT).until(() -> service.report().connections() > 0);
        assertThat(connect().ping()).isEqualTo(PERMIT);

        for (LineClient client : clients) {
            client.close();
        }

        await().atMost(TIMEOUT).until(() -> service.report().connections() == 0);
    }

    @Test
    @Tag("extras")
    void aProgramThatPingsButNeverReadsIsClosed() throws IOException {
        LineClient client = connect();
        for (int ref = 1; ref < 1000; ref++) {
            client.send(join(ref));
        }

        client.send("{'op':'join','ref':1000,'path':'/db','ttl':2}");

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThatThrownBy(() -> client.send(PING)).isInstanceOf(IOException.class));
    }

    @Test
    void theEndOfTheNodeClosesConnectionsAndNewOnesWait() throws IOException {
        LineClient client = connect();
        client.ping();

        service.bridge().stateChanged(NodeState.NONE);

        assertThat(client.next()).contains("'closed'", "left the cluster");
        assertThat(connect().ping()).startsWith("{'event':'wait','n':1,'reason':'no_quorum','message':");
    }

    @Test
    void anExceptionIsABrokenInvariant() throws Exception {
        RuntimeException fault = new IllegalStateException("a fault");
        service.bridge().attach(new FakeNode(task -> {
            throw fault;
        }));

        connect().send(PING);

        assertThat(broken.take()).isSameAs(fault);
    }

    @Test
    void nothingRunsAfterAnException() throws InterruptedException {
        ElectionLoop loop = new ElectionLoop(broken::add);
        AtomicBoolean hasRun = new AtomicBoolean();

        loop.execute(() -> {
            throw new AssertionError("a fault");
        });
        assertThat(broken.take()).hasMessage("a fault");
        loop.close(() -> hasRun.set(true));

        assertThat(hasRun).isFalse();
    }

    @Test
    void aDefaultThatIsTakenGivesWayWithoutAWarning() throws IOException {
        try (ElectionService second = newService()) {
            second.listen(new ElectionSettings(socket, false), folder);

            assertThat(second.socket()).contains(folder.resolve("elect.sock"));
            assertThat(second.problems()).isEmpty();
        }
        assertThat(connect().ping()).isEqualTo(PERMIT);
    }

    @Test
    void aServerWithoutItsSocketStillReports() {
        FakeNode node = new FakeNode(Runnable::run);
        try (ElectionService second = new ElectionService(NodeStates.B, () -> {}, view -> {}, broken::add)) {
            second.listen(new ElectionSettings(socket, true), folder);
            second.bridge().attach(node);
            second.bridge().stateChanged(NodeStates.up(NodeStates.A, NodeStates.B));

            assertThat(second.socket()).isEmpty();
            assertThat(second.problems().get(0).message()).endsWith("another agent uses it");
            await().atMost(TIMEOUT).until(() -> !node.sent.isEmpty());
        }
    }

    @Test
    void theFolderOutlivesTheSocket() {
        service.close();

        assertThat(folder.resolve("run")).isEmptyDirectory();
    }

    @Test
    void onlyTheUserAndTheGroupAreAdmitted() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        GroupPrincipal group =
                folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName("4242");
        Path shared = folder.resolve("new/shared");
        Path own = folder.resolve("own");

        ElectionSocket.open(shared, folder, Optional.of(group)).channel().close();
        ElectionSocket.open(own, folder, Optional.empty()).channel().close();

        assertThat(FileAccess.of(shared)).contains(new FileAccess(shared, 0, 4242, 0660));
        assertThat(FileAccess.of(folder.resolve("new"))).contains(new FileAccess(folder.resolve("new"), 0, 4242, 0750));
        assertThat(FileAccess.of(own).map(FileAccess::mode)).contains(0600);
    }

    private ElectionService newService() {
        return new ElectionService(NodeStates.A, () -> {}, view -> {}, broken::add, it -> users.apply(it));
    }

    private LineClient connect() throws IOException {
        LineClient client = new LineClient(socket);
        clients.add(client);
        return client;
    }

    private void connectMany(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            assertThat(connect().ping()).isEqualTo(PERMIT);
        }
    }

    private static String join(int ref) {
        return "{'op':'join','ref':%d,'path':'/%d','value':'%s','ttl':60}".formatted(ref, ref, "v".repeat(512));
    }
}
