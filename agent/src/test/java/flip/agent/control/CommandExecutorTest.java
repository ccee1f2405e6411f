package flip.agent.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.config.Settings;
import flip.agent.runtime.SingleNodeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of the API, to the running agent of a cluster with one server. */
class CommandExecutorTest {
    private final SingleNodeFixture one;

    CommandExecutorTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
    }

    private void with(Consumer<CommandExecutor> test) throws Exception {
        Settings settings = one.holding();
        CommandExecutor commandExecutor = one.commandExecutor(settings);
        try (ConfigReconciler configReconciler = commandExecutor.configReconciler()) {
            one.live(
                    settings,
                    running -> {
                        configReconciler.nodeStarted();
                        await().atMost(Duration.ofSeconds(SingleNodeFixture.BOUND_SECONDS))
                                .ignoreException(CommandException.class)
                                .until(() -> commandExecutor.config().revision() == 1);
                        test.accept(commandExecutor);
                    });
        }
        assertThat(one.broken()).isEmpty();
    }

    private static CommandResponse order(CommandExecutor commandExecutor, String fields) {
        return commandExecutor
                .execute(
                        CommandRequest.of("{" + fields.replace('\'', '"') + "}"), new Caller("ann"))
                .join();
    }

    @Test
    void theSecondOperatorIsToldWhatTheFirstHasChanged() throws Exception {
        with(
                commandExecutor -> {
                    order(
                            commandExecutor,
                            "'command': 'pause', 'revision': 1, 'author': 'ann', 'reason': 'cables'");

                    assertThatThrownBy(
                                    () ->
                                            order(
                                                    commandExecutor,
                                                    "'command': 'data add', 'system': 'job', 'data': ['2'], 'revision': 1"))
                            .cause()
                            .hasMessage(
                                    "another change came first, revision 2: flip is paused (cables), by ann@a");
                    assertThat(commandExecutor.config().revision()).isEqualTo(2);
                });
    }

    @Test
    void aWrongRequestSaysWhatIsWrongAndChangesNothing() throws Exception {
        Map<String, String> refusals =
                Map.ofEntries(
                        Map.entry("'command': 'dance'", "there is no command dance"),
                        Map.entry("'command': 'drain'", "the field server is missing"),
                        Map.entry("'command': 'drain', 'server': 7", "server must have text"),
                        Map.entry("'command': 'drain', 'server': 'b'", "there is no server b"),
                        Map.entry("'command': 'pause', 'until': '1h'", "has no field until"),
                        Map.entry("'command': 'pause', 'for': 'soon'", "soon is no duration"),
                        Map.entry("'command': 'pause', 'reason': 'a\\nb'", "is one line"),
                        Map.entry(
                                "'command': 'ban', 'server': 'a', 'system': 'ip'",
                                "there is no system ip"),
                        Map.entry(
                                "'command': 'move', 'server': 'a', 'system': 'job', 'datum': '2'",
                                "no datum 2"),
                        Map.entry("'command': 'data add', 'system': 'job', 'data': ['1']", "twice"),
                        Map.entry(
                                "'command': 'server add', 'server': 'b', 'address': 'x:0'", "port"),
                        Map.entry("'command': 'server remove', 'server': 'a'", "server"),
                        Map.entry("'command': 'key use', 'key': '12345678'", "there is no key"),
                        Map.entry("'command': 'apply', 'configuration': '{}'", "servers"));

        with(
                commandExecutor -> {
                    refusals.forEach(
                            (fields, words) ->
                                    assertThatThrownBy(() -> order(commandExecutor, fields), fields)
                                            .cause()
                                            .isInstanceOf(IllegalArgumentException.class)
                                            .hasMessageContaining(words));
                    assertThat(commandExecutor.config().revision()).isEqualTo(1);
                });
    }

    @Test
    void aDryRunAndARepeatedUndoChangeNothing() throws Exception {
        with(
                commandExecutor -> {
                    assertThat(
                                    order(commandExecutor, "'command': 'pause', 'dry_run': true")
                                            .outcome())
                            .isEqualTo(CommandResponse.PREVIEW);
                    assertThat(order(commandExecutor, "'command': 'resume'").outcome())
                            .isEqualTo(CommandResponse.UNCHANGED);
                    assertThat(commandExecutor.config().revision()).isEqualTo(1);
                });
    }

    @Test
    void eachChangeHasItsOwnFileToUndoItAndOldOnesGo() throws Exception {
        with(
                commandExecutor -> {
                    List<String> undos = new ArrayList<>();
                    for (int round = 0; round < 12; round++) {
                        order(commandExecutor, "'command': 'pause'");
                        order(
                                commandExecutor,
                                "'command': 'data add', 'system': 'job', 'data': ['2']");
                        undos.add(
                                order(
                                                commandExecutor,
                                                "'command': 'data remove', 'system': 'job', 'data': ['2']")
                                        .undo());
                    }

                    assertThat(undos).doesNotHaveDuplicates();
                    assertThat(undos)
                            .filteredOn(it -> Files.exists(Path.of(it.replace("flip apply ", ""))))
                            .hasSize(10)
                            .contains(undos.get(11));
                });
    }
}
