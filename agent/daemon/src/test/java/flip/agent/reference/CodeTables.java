package flip.agent.reference;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import flip.agent.api.EventCode;
import java.util.List;
import java.util.stream.Stream;

/** The tables of the codes of events. */
final class CodeTables {
    private CodeTables() {}

    static String events() {
        return Stream.of(EventCode.Topic.values())
                .map(topic -> "### " + topic.title() + "\n\n" + events(topic))
                .collect(joining("\n"));
    }

    private static String events(EventCode.Topic topic) {
        return Markdown.table(
                List.of("Code", "Severity", "Detail", "Fields", "Meaning"),
                Stream.of(EventCode.values()).filter(it -> it.topic() == topic).map(CodeTables::row));
    }

    private static List<String> row(EventCode code) {
        return List.of(
                Markdown.code(code.label()),
                Ascii.toLowerCase(code.severity().name()),
                code.isDetail() ? "yes" : "no",
                Markdown.codes(code.fields()),
                Markdown.text(code.meaning()));
    }
}
