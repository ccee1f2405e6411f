package flip.agent.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.AdminService;
import flip.agent.api.FakeAgent;
import flip.agent.api.RecoveryReport;
import flip.agent.cli.Commands;
import flip.agent.cli.common.ExitCode;
import flip.agent.http.AdminServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The talk between operator, command and agent when voters are lost. */
class RecoverCommandTest {
    private static final RecoveryReport BEFORE = new RecoveryReport(RecoveryReport.NONE, "", "00000000000000aa", false);
    private static final RecoveryReport ASKING =
            new RecoveryReport(RecoveryReport.ASKING, "the others are asked", "00000000000000aa", false);
    private static final RecoveryReport AFTER =
            new RecoveryReport(RecoveryReport.FORMED, "", "00000000000000bb", false);

    @TempDir
    private Path folder;

    private final List<List<String>> said = new ArrayList<>();
    private final List<Long> floors = new ArrayList<>();

    private record Ended(int code, String out, String err) {}

    private static RecoveryReport forming(String detail) {
        return new RecoveryReport(RecoveryReport.FORMING, detail, "0000000000000000", false);
    }

    /** An agent that answers with these reports in turn, and then with the last one again and again. */
    private AdminService agent(RecoveryReport... reports) {
        Queue<RecoveryReport> left = new ArrayDeque<>(List.of(reports));
        return new FakeAgent() {
            @Override
            public RecoveryReport recover(List<String> lost, long above) {
                said.add(lost);
                floors.add(above);
                return lost.contains("here") ? RecoveryReport.refused("here was heard 5 ms ago") : ASKING;
            }

            @Override
            public RecoveryReport recovery() {
                return left.size() > 1 ? left.remove() : left.element();
            }
        };
    }

    private Ended flip(AdminService agent, String... arguments) throws Exception {
        Path socket = folder.resolve("flip.sock");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of("recover"));
        all.addAll(List.of(arguments));
        try (AdminServer server = AdminServer.bind(socket, agent)) {
            all.addAll(List.of("-s", server.socket().toString()));
            int code = Commands.run(
                    all.toArray(new String[0]), (config, id) -> 77, new PrintWriter(out), new PrintWriter(err));
            return new Ended(code, out.toString(), err.toString());
        }
    }

    @Test
    void theRiskIsExplainedAndTheNewClusterAwaited() throws Exception {
        AdminService agent = agent(
                BEFORE,
                ASKING,
                forming("every voter answers; the cluster will be formed soon"),
                forming("every voter answers; the cluster will be formed soon"),
                AFTER);

        Ended ended = flip(agent, "--lost", "b", "c", "--yes");

        assertThat(ended.err()).isEmpty();
        assertThat(ended.code()).isZero();
        assertThat(said).containsExactly(List.of("b", "c"));
        assertThat(ended.out().lines())
                .containsExactly(
                        "flip cannot check that b and c are off. If one of them runs, you risk a split brain, in which an address or job has two owners.",
                        "Any changes that the remaining servers have not received will be lost.",
                        "the others are asked",
                        "every voter answers; the cluster will be formed soon",
                        "a new cluster was formed without b, c",
                        "Before you start the agent of a lost server again, empty its data_dir.");
    }

    @Test
    void theRecordAtTheWitnessIsAwaitedButDoesNotDecideTheExitCode() throws Exception {
        RecoveryReport recording = new RecoveryReport(RecoveryReport.FORMED, "not yet", AFTER.clusterId(), false, true);
        RecoveryReport recorded = new RecoveryReport(RecoveryReport.FORMED, "recorded", AFTER.clusterId(), false);

        Ended patient = flip(agent(BEFORE, recording, recorded), "--lost", "b", "--yes");
        Ended hurried = flip(agent(BEFORE, recording), "--lost", "b", "--yes", "--timeout", "0");

        assertThat(patient.out().lines()).containsSequence("a new cluster was formed without b", "recorded");
        assertThat(hurried.out().lines()).containsSequence("a new cluster was formed without b", "not yet");
        assertThat(List.of(patient.code(), hurried.code())).containsOnly(0);
    }

    @Test
    void aRefusalIsOneLine() throws Exception {
        Ended ended = flip(agent(BEFORE), "--lost", "here", "--yes");

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err()).isEqualTo("flip: refused: here was heard 5 ms ago\n");
    }

    @Test
    void aRefusalByAnotherServerIsShown() throws Exception {
        RecoveryReport refused = RecoveryReport.refused("c was heard by b 5 ms ago");

        Ended ended = flip(agent(BEFORE, ASKING, refused), "--lost", "c", "--yes");

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err()).isEqualTo("flip: refused: c was heard by b 5 ms ago\n");
    }

    @Test
    void afterATimeOutTheOperatorLearnsWhereToLook() throws Exception {
        Ended ended = flip(agent(BEFORE, forming("no answer yet from b")), "--lost", "c", "--yes", "--timeout", "0");

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.out()).contains("no answer yet from b");
        assertThat(ended.err()).contains("not formed after 0 s").contains("flip status");
    }

    /** Tests run without a terminal. */
    @Test
    void withoutATerminalNothingIsDone() throws Exception {
        Ended ended = flip(agent(BEFORE), "--lost", "b");

        assertThat(ended.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ended.err()).contains("Is b switched off, and will it stay off?", "--yes");
        assertThat(said).isEmpty();
    }

    @Test
    void onlyTheWholeWordConfirms() {
        assertThat(List.of("yes", " Yes ")).allMatch(RecoverCommand::isYes);
        assertThat(List.of("", "y", "no", "b")).noneMatch(RecoverCommand::isYes);
    }

    @Test
    void tokensAreMentionedWhereTheyAreUsedAndCanBeNamed() throws Exception {
        RecoveryReport withTokens = new RecoveryReport(RecoveryReport.NONE, "", BEFORE.clusterId(), true);

        Ended silent = flip(agent(withTokens, AFTER), "--lost", "b", "--yes");
        Ended named = flip(agent(BEFORE, AFTER), "--lost", "b", "--yes", "--above", "1000036");
        Ended wrong = flip(agent(BEFORE), "--lost", "b", "--yes", "--above", "" + Long.MAX_VALUE);

        assertThat(silent.out()).contains("fencing tokens", "--above EPOCH");
        assertThat(named.out()).contains("above 1000036");
        assertThat(wrong.err()).contains("above must be an epoch from 0 to");
        assertThat(floors).containsExactly(0L, 1_000_036L);
    }
}
