package flip.lab.check;

import java.util.Map;
import java.util.TreeMap;

/**
 * E1: at most one candidate of a path is selected. E2: each later leader has a higher token. Unlike I3, these have no
 * excuses: a paused program counts for as long as its clocks would select it.
 */
public final class OneLeader {
    /** Candidate, as its own program sees it. */
    public interface Candidate {
        /** Returns whether the candidate has that lock, and a valid permit. */
        boolean isSelectedWith(long token);
    }

    private record Selection(Candidate candidate, long token) {
        @Override
        public String toString() {
            return candidate + " with token " + token;
        }
    }

    private final Map<String, Selection> latest = new TreeMap<>();
    private long count;

    OneLeader() {}

    /** A candidate is selected for the first time with this lock. */
    public void selected(String path, Candidate candidate, long token) {
        Selection next = new Selection(candidate, token);
        Selection former = latest.put(path, next);

        count++;
        if (former != null && !former.equals(next) && former.candidate().isSelectedWith(former.token())) {
            throw new Violation("E1", "two leaders: " + former + ", and " + next);
        }
        if (former != null && token <= former.token()) {
            throw new Violation("E2", next + " leads after " + former);
        }
    }

    /** A leader has a new permit. Nobody else may have led meanwhile, even in a gap between its permits. */
    public void renewed(String path, Candidate candidate, long token) {
        if (!new Selection(candidate, token).equals(latest.get(path))) {
            selected(path, candidate, token);
        }
    }

    /** Token of the last leader of the path; 0 if it had none. */
    public long latestToken(String path) {
        Selection last = latest.get(path);
        return last == null ? 0 : last.token();
    }

    /** Number of leaders so far. */
    public long count() {
        return count;
    }
}
