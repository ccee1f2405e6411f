package flip.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The witness of a {@link MembershipCluster}. */
final class WriteOnceStore {
    private final Map<String, String> values = new HashMap<>();
    private final Set<String> cutOff = new HashSet<>();
    private Duration delay = Duration.ofMillis(10);
    private boolean isSeparate;

    void cut(String... processes) {
        cutOff.addAll(List.of(processes));
    }

    void mend() {
        cutOff.clear();
    }

    /** Sets whether each process has a store of its own. */
    void separate(boolean it) {
        isSeparate = it;
    }

    /** Sets the time after which a claim lands. */
    void delay(Duration it) {
        delay = it;
    }

    Duration delay() {
        return delay;
    }

    WitnessAnswer claim(String process, WitnessRequest.Claim claim) {
        if (cutOff.contains(process)) {
            return new WitnessAnswer.Unknown(claim.id(), "no route");
        }
        String name = (isSeparate ? process : "") + claim.name();
        return new WitnessAnswer.Stored(claim.id(), values.computeIfAbsent(name, it -> claim.value()));
    }
}
