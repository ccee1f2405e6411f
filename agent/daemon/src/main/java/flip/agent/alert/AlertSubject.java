package flip.agent.alert;

import com.google.common.base.Ascii;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Makes the subject of an alert. It says the effect first, because a phone shows only the first few words. */
final class AlertSubject {
    private AlertSubject() {}

    /**
     * Returns one line for an alert.
     *
     * @param failovers those that the journal still has
     */
    static String of(Alert alert, Assessment state, List<Failover> failovers) {
        List<String> parts = new ArrayList<>();
        if (alert.news() == Alert.News.ALL_CLEAR) {
            parts.add("healthy again");
        }
        alert.headline().ifPresent(it -> parts.add(ofErrors(alert, it, state)));
        int moves = alert.failovers().size();
        if (moves > 0) {
            parts.add(failovers.stream()
                            .filter(it -> it.id() == alert.failovers().get(moves - 1))
                            .map(Failover::summary)
                            .findFirst()
                            .orElse("an address or job has failed over to this server")
                    + (moves > 1 ? " (the last of " + moves + " moves)" : ""));
        }
        return "flip on " + state.report().server() + ": " + String.join("; ", parts);
    }

    private static String ofErrors(Alert alert, Finding headline, Assessment state) {
        // Without a quorum, no problem names the addresses.
        String outage = state.report().outages().stream()
                .filter(it -> headline.code() == ProblemCode.NO_QUORUM)
                .map(it -> it.datum() + " may not be served: ")
                .findFirst()
                .orElse("");
        return (alert.news() == Alert.News.REMINDER ? "still " : "")
                + Ascii.toLowerCase(Verdict.of(headline.code()).name())
                + ": "
                + outage
                + state.texts().apply(headline).message();
    }
}
