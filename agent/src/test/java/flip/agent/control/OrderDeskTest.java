package flip.agent.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flip.agent.api.OrderAnswer;
import flip.agent.api.OrderFailed;
import flip.agent.api.OrderRequest;
import flip.agent.config.Settings;
import flip.agent.runtime.OneNode;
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
class OrderDeskTest {
    private final OneNode one;

    OrderDeskTest(@TempDir Path folder) {
        one = new OneNode(folder);
    }

    private void with(Consumer<OrderDesk> test) throws Exception {
        Settings settings = one.holding();
        OrderDesk desk = one.desk(settings);
        try (Upkeep upkeep = desk.upkeep()) {
            one.live(
                    settings,
                    running -> {
                        upkeep.nodeStarted();
                        await().atMost(Duration.ofSeconds(OneNode.BOUND_SECONDS))
                                .ignoreException(OrderFailed.class)
                                .until(() -> desk.config().revision() == 1);
                        test.accept(desk);
                    });
        }
        assertThat(one.broken()).isEmpty();
    }

    private static OrderAnswer order(OrderDesk desk, String fields) {
        return desk.execute(OrderRequest.of("{" + fields.replace('\'', '"') + "}")).join();
    }

    @Test
    void theSecondOperatorIsToldWhatTheFirstHasChanged() throws Exception {
        with(
                desk -> {
                    order(
                            desk,
                            "'command': 'pause', 'revision': 1, 'author': 'ann', 'reason': 'cables'");

                    assertThatThrownBy(
                                    () ->
                                            order(
                                                    desk,
                                                    "'command': 'data add', 'system': 'job', 'data': ['2'], 'revision': 1"))
                            .cause()
                            .hasMessage(
                                    "another change came first, revision 2: flip is paused (cables), by ann@a");
                    assertThat(desk.config().revision()).isEqualTo(2);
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
                desk -> {
                    refusals.forEach(
                            (fields, words) ->
                                    assertThatThrownBy(() -> order(desk, fields), fields)
                                            .cause()
                                            .isInstanceOf(IllegalArgumentException.class)
                                            .hasMessageContaining(words));
                    assertThat(desk.config().revision()).isEqualTo(1);
                });
    }

    @Test
    void aDryRunAndARepeatedUndoChangeNothing() throws Exception {
        with(
                desk -> {
                    assertThat(order(desk, "'command': 'pause', 'dry_run': true").outcome())
                            .isEqualTo(OrderAnswer.PREVIEW);
                    assertThat(order(desk, "'command': 'resume'").outcome())
                            .isEqualTo(OrderAnswer.UNCHANGED);
                    assertThat(desk.config().revision()).isEqualTo(1);
                });
    }

    @Test
    void eachChangeHasItsOwnFileToUndoItAndOldOnesGo() throws Exception {
        with(
                desk -> {
                    List<String> undos = new ArrayList<>();
                    for (int round = 0; round < 12; round++) {
                        order(desk, "'command': 'pause'");
                        order(desk, "'command': 'data add', 'system': 'job', 'data': ['2']");
                        undos.add(
                                order(
                                                desk,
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
