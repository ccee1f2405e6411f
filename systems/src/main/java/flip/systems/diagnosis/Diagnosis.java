package flip.systems.diagnosis;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Multiset;
import flip.membership.protocol.ServerId;
import flip.systems.status.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that is wrong with a cluster at one moment, as one server sees it.
 *
 * @param findings errors and warnings, the worst first
 * @param stopped servers that are being or were shut down cleanly, or have not started yet, and so may just be
 *     rebooting
 * @param failuresTolerated how many more servers may fail, whichever they are, without an outage
 */
public record Diagnosis(
        ServerId self, ImmutableList<Finding> findings, ImmutableSortedSet<ServerId> stopped, int failuresTolerated) {
    /** Most addresses or jobs that are listed for one code, because thousands may fail for one reason. */
    private static final int MAX_DATA_PER_CODE = 10;

    private static final Comparator<Finding> WORST_FIRST =
            Comparator.comparing((Finding it) -> it.code().severity()).thenComparing(Finding::code);

    /**
     * An error in the list that an operator reads.
     *
     * @param effectOf code of the error from which this one follows, and below which it is listed
     */
    public record Entry(Finding finding, Optional<ProblemCode> effectOf) {}

    public Diagnosis {
        findings = ImmutableList.sortedCopyOf(WORST_FIRST, findings);
    }

    /** Examines the status of a node. */
    public static Diagnosis of(NodeStatus status, LocalFacts facts) {
        return new Diagnosis(
                status.self(),
                ProblemFinder.find(status, facts),
                status.servers().entrySet().stream()
                        .filter(it -> hasStopped(it.getValue()) || status.isFinishingStop(it.getKey()))
                        .map(Map.Entry::getKey)
                        .collect(ImmutableSortedSet.toImmutableSortedSet(Comparator.naturalOrder())),
                facts.isPaused() ? 0 : Redundancy.failuresTolerated(status, facts.systems()));
    }

    private static boolean hasStopped(NodeStatus.ServerStatus server) {
        return server.state() == NodeStatus.AgreedState.OUT && !server.hasAgentDied();
    }

    /** Returns this diagnosis with one more finding. */
    public Diagnosis with(Finding more) {
        return new Diagnosis(
                self,
                ImmutableList.<Finding>builder().addAll(findings).add(more).build(),
                stopped,
                failuresTolerated);
    }

    public Verdict verdict() {
        return findings.isEmpty() ? Verdict.HEALTHY : Verdict.of(findings.get(0).code());
    }

    public boolean lacksQuorum() {
        return findings.stream().anyMatch(it -> it.code() == ProblemCode.NO_QUORUM);
    }

    /** Returns whether this server knows of an address or job that is not served. */
    public boolean hasOutage() {
        return findings.stream().anyMatch(it -> it.code().isOutage());
    }

    /** Lists the errors for an operator. Each root cause is followed by its effects. */
    public ImmutableList<Entry> listErrors() {
        return RootCauses.arrange(abridged(true), self);
    }

    /** Lists the findings that leave a cluster healthy. */
    public ImmutableList<Finding> listWarnings() {
        return abridged(false);
    }

    private ImmutableList<Finding> abridged(boolean errors) {
        List<Finding> listed = new ArrayList<>();
        Multiset<ProblemCode> data = EnumMultiset.create(ProblemCode.class);
        for (Finding finding : findings) {
            if (finding.code().isError() == errors
                    && (finding.datum().isEmpty() || data.add(finding.code(), 1) < MAX_DATA_PER_CODE)) {
                listed.add(finding);
            }
        }
        data.forEachEntry((code, count) -> {
            if (count > MAX_DATA_PER_CODE) {
                listed.add(Finding.of(code).with(new Finding.Detail.Omitted(count - MAX_DATA_PER_CODE)));
            }
        });
        return ImmutableList.sortedCopyOf(WORST_FIRST, listed);
    }
}
