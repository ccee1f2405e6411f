package flip.systems.catalog;

import com.google.common.collect.ImmutableList;

/**
 * Part of the agreed document that no file has, apart from the homes of the groups.
 *
 * @param author who made the last change; empty for a first document
 * @param summary that change, as one line
 * @param constraints oldest first
 * @param keyIds ids of the cluster's keys, the sealing one first; empty while the files decide
 */
public record Revision(
        String author, String summary, ImmutableList<Constraint> constraints, ImmutableList<String> keyIds) {
    /** Revision of a file that nobody has changed. */
    public static final Revision FIRST = new Revision("", "", ImmutableList.of(), ImmutableList.of());

    public Revision {
        if (!Constraint.isLine(author)
                || !Constraint.isLine(summary)
                || !keyIds.stream().allMatch(Constraint::isLine)) {
            throw new RefusedChangeException("an author or a summary is one line");
        }
        if (constraints.size() > Constraint.MAX_CONSTRAINTS) {
            throw new RefusedChangeException("at most "
                    + Constraint.MAX_CONSTRAINTS
                    + " orders can be in force: end some, or write `prefer` in the configuration");
        }
    }

    public boolean isPaused() {
        return !constraints.isEmpty() && constraints.stream().anyMatch(it -> it.kind() == Constraint.Kind.PAUSE);
    }

    /** Returns whether an operator has ordered a failback of the system since that revision. */
    public boolean hasFailbackSince(Revision before, String system) {
        return constraints.stream()
                .filter(it -> it.kind() == Constraint.Kind.FAILBACK && !before.constraints.contains(it))
                .anyMatch(it -> it.system().isEmpty() || it.system().equals(system));
    }

    /** The last change, for people. */
    public String sentence() {
        return summary + ", by " + author;
    }
}
