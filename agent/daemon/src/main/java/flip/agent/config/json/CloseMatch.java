package flip.agent.config.json;

import static java.util.Comparator.comparingInt;

import com.google.common.primitives.Ints;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/** Finds the word that a user probably meant, when a few letters are added, missing, wrong or swapped. */
public final class CloseMatch {
    private static final int MAX_LENGTH = 64;

    private CloseMatch() {}

    /** The known word that is closest to the written one; empty when none is close. */
    public static Optional<String> of(String written, Collection<String> known) {
        if (written.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        String plain = plain(written);
        int most = written.length() < 3 ? 0 : Math.max(1, written.length() / 3);
        return known.stream()
                .filter(word -> distance(plain, plain(word)) <= most)
                .min(comparingInt((String word) -> distance(plain, plain(word))).thenComparing(word -> word));
    }

    /** Ignores case, and takes a hyphen for an underscore. */
    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replace('-', '_');
    }

    /** Optimal string alignment distance. */
    private static int distance(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Ints.min(cost[i - 1][j] + 1, cost[i][j - 1] + 1, replaced);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
