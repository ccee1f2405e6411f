package flip.agent.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.PlanPreview;
import flip.agent.cli.common.TextColors;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Order;
import flip.systems.forecast.Forecaster;
import flip.systems.placement.DocumentDraft;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanTableTest {
    private static final String FILE = """
            {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["mail", "lone"]},
                         "b": {"ip": "127.0.0.1", "port": 2, "systems": ["mail"]},
                         "c": {"ip": "127.0.0.1", "port": 3, "systems": ["mail"]}},
             "cluster": {"system": {"mail": {"alive": "up", "down": "down", "data": %s},
                                    "lone": {"alive": "up", "down": "down", "data": ["only"]}}}}
            """.formatted(
            IntStream.range(0, 30).mapToObj(it -> "\"tenant" + it + "\"").toList());

    private static String shown(String down, boolean listsAll) {
        return shown(PlanPreview.of(forecaster(), List.of(down), List.of()), listsAll);
    }

    private static Forecaster forecaster() {
        return Forecaster.ofFile(DocumentDraft.first(new AgreedSpecReader(new ServerId("a")).read(FILE)));
    }

    private static String shown(PlanPreview plan, boolean listsAll) {
        return String.join("\n", new PlanTable(new TextColors(false), 200).lines(plan, listsAll));
    }

    @Test
    void aLargePlanShowsCountsAndOnlyWhatWouldNotBeServed() {
        assertThat(shown("a", false))
                .containsPattern("lone +only +no owner +not served")
                .doesNotContain("tenant")
                .contains("Of 31 addresses and jobs, 10 would move, and 1 would not be served")
                .containsPattern("SYSTEM +b +c\nlone +- +-\nmail +15 +15");
        assertThat(shown("b", false)).startsWith("Of 31 addresses and jobs, 10 would move, and all would be served");
    }

    @Test
    void whatIsDisabledIsNotCalledServed() {
        Forecaster before = forecaster();
        DocumentDraft draft = new DocumentDraft(before.document(), before.view())
                .add(Order.disable("lone", "only", new Order.Metadata("ann", 1, 0, "")));
        PlanPreview plan = PlanPreview.of(Forecaster.ofFile(draft.build("ann", "")), List.of("b"), List.of());

        assertThat(shown(plan, false))
                .containsPattern("lone +only +no owner +disabled")
                .contains("all but 1 disabled would be served");
    }

    @Test
    void allAreListedOnRequest() {
        assertThat(shown("a", true).lines())
                .filteredOn(it -> it.contains("tenant"))
                .hasSize(30);
    }
}
