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
    private final Set<String> moved = new HashSet<>();
    private Duration delay = Duration.ofMillis(10);
    private boolean isSeparate;
    private int claims;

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

    /** Gives one process an empty store of its own. */
    void move(String process) {
        moved.add(process);
    }

    /** Number of claims so far, with those that have failed. */
    int claims() {
        return claims;
    }

    /** Sets the time after which a claim lands. */
    void delay(Duration it) {
        delay = it;
    }

    Duration delay() {
        return delay;
    }

    WitnessAnswer claim(String process, WitnessRequest.Claim claim) {
        claims++;
        if (cutOff.contains(process)) {
            return new WitnessAnswer.Unknown(claim.id(), "no route");
        }
        String name = (isSeparate || moved.contains(process) ? process : "") + claim.name();
        return new WitnessAnswer.Stored(claim.id(), values.computeIfAbsent(name, it -> claim.value()));
    }
}
