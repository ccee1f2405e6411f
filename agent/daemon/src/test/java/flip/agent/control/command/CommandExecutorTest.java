package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.config.value.Settings;
import flip.agent.control.file.ConfigReconciler;
import flip.agent.runtime.SingleNodeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
            one.live(settings, running -> {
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
                .execute(CommandRequest.of("{" + fields.replace('\'', '"') + "}"), new Caller("ann"))
                .join();
    }

    @Test
    void theSecondOperatorIsToldWhatTheFirstHasChanged() throws Exception {
        with(commandExecutor -> {
            order(commandExecutor, "'command': 'pause', 'revision': 1, 'author': 'eve', 'reason': 'cables'");

            assertThatThrownBy(() -> order(
                            commandExecutor, "'command': 'data add', 'system': 'job', 'data': ['2'], 'revision': 1"))
                    .cause()
                    .hasMessage("another change came first: flip is paused (cables), by ann@a (remark: eve)");
            assertThat(commandExecutor.config().revision()).isEqualTo(2);
        });
    }

    @Test
    void aDryRunAndARepeatedUndoChangeNothing() throws Exception {
        with(commandExecutor -> {
            assertThat(order(commandExecutor, "'command': 'pause', 'dry_run': true")
                            .outcome())
                    .isEqualTo(CommandResponse.PREVIEW);
            assertThat(order(commandExecutor, "'command': 'resume'").outcome()).isEqualTo(CommandResponse.UNCHANGED);
            assertThat(commandExecutor.config().revision()).isEqualTo(1);
        });
    }

    @Test
    void eachChangeHasItsOwnFileToUndoItAndOldOnesGo() throws Exception {
        with(commandExecutor -> {
            List<String> undos = new ArrayList<>();
            for (int round = 0; round < 12; round++) {
                order(commandExecutor, "'command': 'pause'");
                order(commandExecutor, "'command': 'data add', 'system': 'job', 'data': ['2']");
                undos.add(order(commandExecutor, "'command': 'data remove', 'system': 'job', 'data': ['2']")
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
