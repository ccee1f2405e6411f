package flip.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against a scripted socket. Its clocks stand still unless a test moves them. */
@Timeout(60)
class ElectionTest {
    @TempDir
    Path folder;

    private final AtomicReference<Timestamp> now = new AtomicReference<>(new Timestamp(0, 0));
    private final Supplier<Timestamp> clock = now::get;
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final List<Election> elections = new ArrayList<>();
    private final List<ScriptedAgent> agents = new ArrayList<>();
    private final CompletableFuture<Boolean> unblock = new CompletableFuture<>();
    private ServerSocketChannel server;
    private ElectionOptions options;

    @BeforeEach
    void listen() throws IOException {
        options = ElectionOptions.defaults().withSocket(folder.resolve("socket"));
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(options.socket));
    }

    @AfterEach
    void closeAll() throws IOException {
        unblock.complete(true);
        server.close();
        for (ScriptedAgent agent : agents) {
            agent.close();
        }
        if (!elections.isEmpty()) {
            advance(120_000, 120_000); // Or close would wait for an agent, to free the lock.
        }
        elections.forEach(Election::close);
    }

    @Test
    void aPauseOfLessThanTwoThirdsOfTheTtlChangesNothing() throws Exception {
        Election election = join();
        ScriptedAgent agent = elect(7);

        advance(6600, 6600);
        assertThat(election.token()).hasValue(7);
        agent.permit(agent.expect("ping"));
        awaitRead(agent);

        assertThat(election.remaining()).hasSeconds(10);
    }

    @ParameterizedTest
    @CsvSource({"6700, 0", "0, 6700", "6700, -3600000"})
    void eitherClockEndsTheLeadAfterTwoThirdsOfTheTtl(long monotonic, long wall) throws Exception {
        Election election = join(this::blockInDeselected);
        elect(7);

        advance(monotonic, wall);

        expectCalls("deselected");
        assertThat(election.token()).isEmpty();
        assertThat(election.remaining()).hasMillis(3300);
        assertThat(election.stopReason()).map(StopReason::code).hasValue(StopReason.Code.NO_PERMIT);
    }

    @Test
    void aLatePermitDoesNotBringTheLeadBack() throws Exception {
        Election election = join(this::blockInDeselected);
        ScriptedAgent agent = elect(7);

        advance(6700, 6700);
        agent.permit(agent.expect("ping"));
        expectCalls("deselected");
        expectOnlyPings(agent);
        assertThat(election.isSelected()).isFalse();
        unblock.complete(true);

        agent.expect("leave");
        agent.send("{'event':'left','ref':1}");
        assertThat(agent.expect("join").has("token")).isFalse();
    }

    @Test
    void aBufferedPermitSelectsNobody() throws Exception {
        Election election = join();
        ScriptedAgent agent = accept();
        JsonObject join = agent.expect("join");
        JsonObject ping = agent.expect("ping");

        advance(11_000, 11_000);
        agent.permit(ping);
        agent.select(join, 7);
        awaitRead(agent);

        assertThat(election.isSelected()).isFalse();
        agent.close();
        expectCalls("DISCONNECTED");
        elect(8);
    }

    @Test
    void aRefusedLeaderAsksAgainSoonAndLearnsTheReasonOnlyAtItsEnd() throws Exception {
        Election election = join();
        ScriptedAgent agent = elect(7);

        advance(250, 250);
        for (int i = 0; i < 3; i++) {
            agent.refuse(agent.expect("ping"), "no_quorum");
            advance(50, 50);
        }
        awaitRead(agent);
        advance(6300, 6300);

        expectCalls("deselected", "NO_QUORUM");
        assertThat(election.stopReason().orElseThrow().message()).endsWith("two thirds of the ttl: no_quorum");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{'event':'error','code':'closed','message':'m'}", "HTTP/1.1 400", "{'event':'permit'}", "{'a':["
            })
    void aLeaderResumesItsLockWithoutACallback(String lastLine) throws Exception {
        Election election = join();
        ScriptedAgent first = accept();
        JsonObject join = first.expect("join");
        first.select(join, 7);
        first.permit(first.expect("ping"));
        expectCalls("selected 7");
        advance(5000, 5000);
        first.send(lastLine);

        ScriptedAgent second = accept();
        JsonObject resume = second.expect("join");
        assertThat(resume.text("token")).isEqualTo("7");
        assertThat(resume.text("secret")).isNotEmpty().isEqualTo(join.text("secret"));
        second.permit(second.expect("ping"));
        second.select(resume, 7);
        JsonObject ping = second.expect("ping");
        assertThat(election.remaining()).as("a permit from before selected").hasSeconds(5);
        second.permit(ping);
        awaitRead(second, 2);

        assertThat(election.token()).hasValue(7);
        assertThat(election.remaining()).hasSeconds(10);
    }

    @Test
    void aResumeThatIsAnsweredAfterTheOldPermitGivesNoNewOne() throws Exception {
        Election election = join(this::blockInDeselected);
        elect(7).close();
        ScriptedAgent agent = accept();
        JsonObject resume = agent.expect("join");
        agent.expect("ping");

        advance(10_000, 10_000);
        agent.expect("ping");
        agent.select(resume, 7);
        agent.permit(agent.expect("ping"));
        expectOnlyPings(agent);

        expectCalls("deselected");
        assertThat(election.remaining()).isZero();
        unblock.complete(true);
        agent.expect("leave");
    }

    @Test
    void aLostLockEndsTheLeadAndThePermitAtOnce() throws Exception {
        Election election = join(this::blockInDeselected);
        elect(7).close();
        ScriptedAgent agent = accept();
        firstRequests(agent);

        agent.send("{'event':'error','ref':2,'code':'lost','message':'m'}");

        expectCalls("deselected");
        assertThat(election.remaining()).isZero();
        assertThat(election.stopReason()).hasValue(new StopReason(StopReason.Code.LOST, "m"));
        unblock.complete(true);
        assertThat(agent.expect("join").has("token")).isFalse();
    }

    @Test
    void aNewLockNeedsAPermitOfItsOwnConnection() throws Exception {
        Election election = join();
        ScriptedAgent first = accept();
        first.permit(Objects.requireNonNull(firstRequests(first).get("ping")));
        awaitRead(first);
        first.close();
        expectCalls("DISCONNECTED");

        ScriptedAgent agent = accept();
        Map<String, JsonObject> requests = firstRequests(agent);
        agent.select(Objects.requireNonNull(requests.get("join")), 8);
        agent.send("{'event':'changed','ref':2,'leader':{'id':'','value':'','server':'a','token':'8'}}");
        expectCalls(new Leader("", "", "a", 8).toString());
        assertThat(election.isSelected()).isFalse();
        agent.permit(Objects.requireNonNull(requests.get("ping")));

        expectCalls("selected 8");
    }

    @Test
    void workThatEndsWithoutAConnectionFreesItsLockByAResume() throws Exception {
        Election election = join();
        ScriptedAgent first = elect(7);
        Path hidden = Files.move(options.socket, folder.resolve("hidden"));
        first.close();
        CompletableFuture<Void> closing = CompletableFuture.runAsync(election::close);
        expectCalls("deselected");

        Files.move(hidden, options.socket);
        ScriptedAgent agent = accept();
        JsonObject resume = agent.expect("join");
        agent.expect("ping");
        expectOnlyPings(agent);
        agent.select(resume, 7);

        agent.expect("leave");
        agent.send("{'event':'left','ref':2}");
        closing.get();
    }

    @Test
    void aLeaderThatIsAskedToResignLeavesWhenItsWorkHasEnded() throws Exception {
        Election election = join(this::workUntilInterrupted);
        ScriptedAgent agent = elect(7);

        agent.send("{'event':'resign','ref':1,'reason':'drained','message':'m'}");

        expectCalls("interrupted");
        assertThat(election.isSelected()).isFalse();
        assertThat(election.stopReason()).map(StopReason::code).hasValue(StopReason.Code.RESIGN);
        expectOnlyPings(agent);
        await().until(() -> election.remaining().equals(Duration.ofSeconds(10)));
        unblock.complete(true);
        expectCalls("deselected");
        agent.expect("leave");
    }

    @Test
    void aLeaderThatOverrunsItsGraceCostsNoOtherElectionItsPermits() throws Exception {
        options = options.withGrace(Duration.ZERO);
        join(this::blockInDeselected);
        ScriptedAgent first = elect(7);
        Election innocent = join();
        first.select(first.expect("join"), 8);
        expectCalls("selected 8");

        first.send("{'event':'resign','ref':1,'reason':'unfit','message':'m'}");
        expectCalls("deselected");
        advance(250, 250);
        first.refuse(first.expect("ping"), "resigned");

        ScriptedAgent second = accept();
        JsonObject resume = second.expect("join");
        assertThat(resume.text("token")).isEqualTo("8");
        second.expect("ping");
        second.select(resume, 8);
        second.permit(second.expect("ping"));
        awaitRead(second, 3);
        assertThat(innocent.remaining()).hasSeconds(10);
        unblock.complete(true);
        assertThat(second.expect("join").text("token")).isEqualTo("7");
    }

    @Test
    void eachCandidateIsExclusiveAndHasItsOwnSecretUnlessItsOptionsDiffer() throws Exception {
        join();
        join();
        options = options.withExclusive(false).withSecret("s").withGrace(Duration.ofMillis(1500));
        join();
        ScriptedAgent agent = accept();

        List<JsonObject> joins = new ArrayList<>();
        while (joins.size() < 3) {
            JsonObject request = agent.next();
            if (request.has("path")) {
                joins.add(request);
            }
        }

        assertThat(joins.get(0).text("secret")).isNotEqualTo(joins.get(1).text("secret"));
        long pid = ProcessHandle.current().pid();
        Process cut = new ProcessBuilder("cut", "-d", " ", "-f", "22", "/proc/" + pid + "/stat").start();
        String self = pid + ":" + new String(cut.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(joins).map(it -> it.text("exclusive")).containsExactly(self, self, "");
        assertThat(joins).map(it -> it.text("grace")).containsExactly("10.0", "10.0", "1.5");
        assertThat(joins.get(2).text("secret")).isEqualTo("s");
    }

    @Test
    void closeLeavesAfterASlowDeselectedAndPingsMeanwhile() throws Exception {
        Election election = join(this::blockInDeselected);
        ScriptedAgent agent = elect(7);

        CompletableFuture<Void> closing = CompletableFuture.runAsync(election::close);
        expectCalls("deselected");
        advance(250, 250);
        agent.expect("ping");
        assertThat(election.isSelected()).isFalse();
        unblock.complete(true);

        agent.expect("leave");
        agent.send("{'event':'left','ref':1}");
        closing.get();
    }

    @Test
    void aListenerMayCloseAndThrow() throws Exception {
        join(call -> {
            elections.get(0).close();
            throw new AssertionError("thrown on purpose");
        });

        ScriptedAgent agent = elect(7);

        expectCalls("deselected");
        agent.expect("leave");
    }

    @Test
    void aSelectedThatThrowsFreesTheLockAfterDeselectedAndJoinsAgainLater() throws Exception {
        Election election = join(call -> {
            if (call.equals("selected 7")) {
                throw new IllegalStateException("thrown on purpose");
            }
            unblock.join();
        });
        ScriptedAgent agent = elect(7);

        expectCalls("deselected");
        assertThat(election.isSelected()).isFalse();
        expectOnlyPings(agent);
        unblock.complete(true);
        agent.expect("leave");
        agent.send("{'event':'left','ref':1}");
        expectOnlyPings(agent);
        advance(500, 500);

        Map<String, JsonObject> requests = firstRequests(agent);
        agent.permit(Objects.requireNonNull(requests.get("ping")));
        agent.select(Objects.requireNonNull(requests.get("join")), 8);
        expectCalls("selected 8");
    }

    @Test
    void aLossInterruptsSelectedButNotDeselected() throws Exception {
        join(this::workUntilInterrupted);
        unblock.complete(true);

        elect(7);

        advance(6700, 6700);

        expectCalls("interrupted", "deselected");
    }

    @Test
    void closeInterruptsSelectedAndKeepsTheLockUntilItHasReturned() throws Exception {
        Election election = join(this::workUntilInterrupted);
        ScriptedAgent agent = elect(7);

        CompletableFuture<Void> closing = CompletableFuture.runAsync(election::close);
        expectCalls("interrupted");
        expectOnlyPings(agent);
        assertThat(closing).isNotDone();
        unblock.complete(true);

        expectCalls("deselected");
        agent.expect("leave");
        agent.send("{'event':'left','ref':1}");
        closing.get();
    }

    @Test
    void aSelectedThatClosesItsElectionIsInterruptedToo() throws Exception {
        join(call -> {
            elections.get(0).close();
            workUntilInterrupted(call);
        });
        unblock.complete(true);

        ScriptedAgent agent = elect(7);

        expectCalls("interrupted", "deselected");
        agent.expect("leave");
    }

    @Test
    void awaitEndsAtItsTimeoutOrWithTheLead() throws Exception {
        Election election = join();
        assertThat(election.await(Duration.ofMillis(1))).isFalse();
        Future<Boolean> waiting = awaitOnAnotherThread(election);

        elect(7);

        assertThat(waiting.get()).isTrue();
    }

    @Test
    void closeEndsAwait() throws Exception {
        Election election = join();
        Future<Boolean> waiting = awaitOnAnotherThread(election);

        server.close();
        election.close();

        assertThat(waiting.get()).isFalse();
    }

    @Test
    void awaitLeaderDoesNotTrustAnEarlierConnection() throws Exception {
        Election election = join();
        ScriptedAgent first = elect(7);
        awaitRead(first);
        assertThat(election.awaitLeader(Duration.ZERO)).isEmpty();

        first.close();
        ScriptedAgent second = accept();
        second.select(second.expect("join"), 7);
        second.expect("ping");
        advance(250, 250);
        second.permit(second.expect("ping"));
        second.send("{'event':'resign','ref':2,'reason':'drained','message':'m'}");
        expectCalls("deselected");

        assertThatThrownBy(() -> election.awaitLeader(Duration.ZERO)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void awaitLeaderNamesARefusedJoin() throws Exception {
        Election election = join();
        ScriptedAgent agent = accept();
        agent.expect("join");

        agent.send("{'event':'error','ref':1,'code':'invalid','message':'above max_ttl'}");

        await().untilAsserted(() ->
                assertThatThrownBy(() -> election.awaitLeader(Duration.ZERO)).hasMessage("above max_ttl"));
    }

    @Test
    void awaitLeaderDoesNotTrustAnOldPermitThatIsStillValid() throws Exception {
        Election election = join();
        awaitRead(elect(7));

        advance(1000, 1000);

        assertThat(election.isSelected()).isTrue();
        assertThatThrownBy(() -> election.awaitLeader(Duration.ZERO)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void aBlockedListenerDelaysNoOtherElection() throws Exception {
        join(call -> unblock.join());
        ScriptedAgent agent = elect(7);

        join();
        agent.select(agent.expect("join"), 8);

        expectCalls("selected 8");
    }

    @Test
    void aThousandElectionsShareAConnectionWithoutCrowdingOutItsPings() throws Exception {
        for (int i = 0; i < 1000; i++) {
            join();
        }
        ScriptedAgent agent = accept();

        int sincePing = 0;
        for (int joins = 0; joins < 1000; ) {
            JsonObject request = agent.next();
            if (request.has("n")) {
                agent.permit(request);
                sincePing = 0;
            } else {
                agent.select(request, ++joins);
                assertThat(++sincePing).isLessThanOrEqualTo(Permit.MAX_REQUESTS_IN_FLIGHT);
            }
        }

        await().forever().until(() -> elections.stream().allMatch(Election::isSelected));
    }

    @Test
    void anotherTtlGetsItsOwnConnection() throws Exception {
        join();
        elect(7);

        options = options.withTtl(Duration.ofMillis(2500));
        join();

        assertThat(accept().expect("join").text("ttl")).isEqualTo("2.5");
    }

    @Test
    void aRefusedJoinIsRepeatedWithANewRef() throws Exception {
        join();
        ScriptedAgent agent = accept();
        firstRequests(agent);

        agent.send("{'event':'error','ref':1,'code':'limit','message':'m'}");
        expectCalls("LIMIT");
        advance(1000, 1000);

        assertThat(agent.expect("join").number("ref")).isEqualTo(2);
    }

    @Test
    void aMissingAgentIsLoggedOnceAndAwaited() throws Exception {
        Logger logger = Logger.getLogger("flip.client");
        List<String> logged = new CopyOnWriteArrayList<>();
        logger.setFilter(entry -> logged.add(entry.getMessage()));
        Path hidden = Files.move(options.socket, folder.resolve("hidden"));

        join();
        join();
        expectCalls("NO_AGENT", "NO_AGENT");
        logger.setFilter(null);
        Files.move(hidden, options.socket);

        accept().expect("join");
        assertThat(logged).singleElement().asString().contains("no agent listens on " + options.socket);
    }

    @Test
    void textsAreEscapedAndUnknownEventsAndFieldsIgnored() throws Exception {
        options = options.withValue("\"é\\\n");
        join();
        ScriptedAgent agent = accept();
        assertThat(agent.expect("join").text("value")).isEqualTo(options.value);

        agent.send("{'event':'new', 'list': [1.5e3, {'a': []}, true]}");
        agent.send(
                "{'event':'changed','ref':1,'leader':{'id':'\\u003d\\t','value':'é','server':'a','token':'9223372036854775807','new':1}}");

        expectCalls(new Leader("=\t", "é", "a", Long.MAX_VALUE).toString());
    }

    @Test
    void badArgumentsThrowWithTheBound() {
        assertThatThrownBy(() -> options.withId("é".repeat(33)))
                .hasMessage("the id may have at most 64 bytes, but has 66");
        assertThatThrownBy(() -> options.withValue("x".repeat(513))).hasMessageContaining("512 bytes");
        assertThatThrownBy(() -> options.withTtl(Duration.ofMillis(1999))).hasMessageContaining("2 to 120 s");
        assertThatThrownBy(() -> options.withTtl(Duration.ofSeconds(121))).hasMessageContaining("2 to 120 s");
        assertThatThrownBy(() -> options.withGrace(Duration.ofMillis(-1))).hasMessageContaining("0 to 600 s");
        assertThatThrownBy(() -> options.withGrace(Duration.ofSeconds(601))).hasMessageContaining("0 to 600 s");
        for (String path : List.of("", "a b", "é", "x".repeat(129))) {
            assertThatThrownBy(() -> Election.join(path, options, new ElectionListener() {}))
                    .hasMessageContaining("1 to 128");
        }
    }

    private Election join() {
        return join(call -> {});
    }

    private Election join(Consumer<String> reaction) {
        Consumer<String> record = call -> {
            calls.add(call);
            reaction.accept(call);
        };
        ElectionListener listener = new ElectionListener() {
            @Override
            public void selected(long token) {
                record.accept("selected " + token);
            }

            @Override
            public void deselected() {
                record.accept("deselected");
            }

            @Override
            public void changed(Leader leader) {
                record.accept(leader.toString());
            }

            @Override
            public void vacant() {
                record.accept("vacant");
            }

            @Override
            public void waiting(WaitReason reason) {
                ElectionListener.super.waiting(reason);
                record.accept(reason.code().name());
            }
        };
        Election election = Election.join("/" + elections.size(), options, listener, clock);
        elections.add(election);
        return election;
    }

    private void blockInDeselected(String call) {
        if (call.equals("deselected")) {
            unblock.join();
        }
    }

    /** Leaves the interrupt set, as a well-behaved task does. Records each callback that sees it. */
    private void workUntilInterrupted(String call) {
        while (call.startsWith("selected") && !Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        if (Thread.currentThread().isInterrupted()) {
            calls.add("interrupted");
            unblock.join();
        }
    }

    /** Lets half a second pass, in which the client must send no other request. */
    private void expectOnlyPings(ScriptedAgent agent) throws IOException {
        for (int i = 0; i < 2; i++) {
            advance(250, 250);
            agent.permit(agent.expect("ping"));
        }
    }

    private static Future<Boolean> awaitOnAnotherThread(Election election) {
        FutureTask<Boolean> result = new FutureTask<>(() -> election.await(ChronoUnit.FOREVER.getDuration()));
        Thread thread = new Thread(result);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return result;
    }

    private ScriptedAgent accept() throws IOException {
        ScriptedAgent agent = new ScriptedAgent(server);
        agents.add(agent);
        return agent;
    }

    private ScriptedAgent elect(long token) throws Exception {
        ScriptedAgent agent = accept();
        agent.select(agent.expect("join"), token);
        agent.permit(agent.expect("ping"));
        expectCalls("selected " + token);
        return agent;
    }

    /** Reads a join and a ping. The ping comes first if the listener is still in deselected. */
    private static Map<String, JsonObject> firstRequests(ScriptedAgent agent) throws IOException {
        JsonObject first = agent.next();
        JsonObject second = agent.next();
        return Map.of(first.text("op"), first, second.text("op"), second);
    }

    /** Waits until the client has read all lines, and checks that they caused no callback. */
    private void awaitRead(ScriptedAgent agent) throws Exception {
        awaitRead(agent, 1);
    }

    private void awaitRead(ScriptedAgent agent, long ref) throws Exception {
        agent.send("{'event':'changed','ref':" + ref + ",'leader':null}");
        expectCalls("vacant");
    }

    private void expectCalls(String... expected) throws InterruptedException {
        for (String call : expected) {
            assertThat(calls.take()).isEqualTo(call);
        }
    }

    private void advance(long monotonicMillis, long wallMillis) {
        Connection connection = elections.get(0).connection;
        synchronized (connection) {
            now.updateAndGet(time ->
                    new Timestamp(time.monotonicNanos() + monotonicMillis * 1_000_000, time.wallMillis() + wallMillis));
            connection.wakeUp();
        }
    }
}
