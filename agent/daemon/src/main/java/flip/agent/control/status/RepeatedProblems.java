package flip.agent.control.status;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import flip.agent.api.Problem;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.Finding.Detail;
import flip.systems.diagnosis.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Marks the problems that say the same about several addresses or jobs, so that {@code flip status} and the web UI show
 * one cause as one problem. The repetitions stay in the list, because programs look for an address in their fields.
 */
final class RepeatedProblems {
    private static final int MAX_NAMES = 3;

    private RepeatedProblems() {}

    /** Returns the errors of a diagnosis, with the fields {@link Problem#SAME_FOR} and {@link Problem#REPEATED}. */
    static List<Problem> list(Diagnosis diagnosis, ProblemTexts texts) {
        List<Diagnosis.Entry> entries = diagnosis.listErrors();
        List<Finding> listed = entries.stream().map(Diagnosis.Entry::finding).toList();
        List<Finding> effects = entries.stream()
                .filter(it -> it.effectOf().isPresent())
                .map(Diagnosis.Entry::finding)
                .toList();
        ListMultimap<Finding, Finding> byCause =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        diagnosis.findings().stream()
                .filter(it -> !effects.contains(it))
                .forEach(it -> it.sharedCause().ifPresent(cause -> byCause.put(cause, it)));

        // Of the findings that the list has no room for, these are counted by a problem that it has.
        Multiset<ProblemCode> counted = EnumMultiset.create(ProblemCode.class);
        for (List<Finding> alike : Multimaps.asMap(byCause).values()) {
            if (listed.contains(alike.getFirst())) {
                alike.stream().filter(it -> !listed.contains(it)).forEach(it -> counted.add(it.code()));
            }
        }

        List<Problem> problems = new ArrayList<>();
        for (Diagnosis.Entry entry : entries) {
            Finding finding = entry.finding();
            Problem problem = texts.describe(entry);
            List<Finding> alike = finding.sharedCause().map(byCause::get).orElse(List.of());
            if (finding.detail() instanceof Detail.Omitted(int count)) {
                int left = count - counted.count(finding.code());
                problems.add(left == 0 ? problem.with(Problem.REPEATED, true) : problem.withMessage(omitted(left)));
            } else if (problem.isEffect() || alike.size() < 2) {
                problems.add(problem);
            } else if (alike.getFirst().equals(finding)) {
                problems.add(problem.with(Problem.SAME_FOR, names(alike.subList(1, alike.size()))));
            } else {
                problems.add(problem.with(Problem.REPEATED, true));
            }
        }
        return List.copyOf(problems);
    }

    /** The message of a placeholder for problems that the list has no room for. */
    static String omitted(int count) {
        return "and " + count + " more of this kind";
    }

    private static String names(List<Finding> findings) {
        // A replicated datum has a finding for each of its owners.
        List<String> all = findings.stream()
                .map(it -> it.system() + "/" + it.datum())
                .distinct()
                .toList();
        String first = all.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
        return all.size() > MAX_NAMES ? first + " and " + (all.size() - MAX_NAMES) + " more" : first;
    }
}
