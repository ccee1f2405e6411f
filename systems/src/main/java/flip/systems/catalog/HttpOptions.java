package flip.systems.catalog;

import com.google.common.collect.ImmutableList;

/**
 * Answers and certificates that an http check accepts.
 *
 * @param statuses status codes that pass; empty for all of 2xx and 3xx
 * @param caFile path of the trusted certificates; empty for those that Java trusts
 * @param insecure whether any certificate is accepted, for any name
 */
public record HttpOptions(ImmutableList<Integer> statuses, String caFile, boolean insecure) {
    public static final HttpOptions DEFAULT = new HttpOptions(ImmutableList.of(), "", false);

    /** Returns whether an answer with this status code passes. */
    public boolean accepts(int status) {
        return statuses.isEmpty() ? status >= 200 && status < 400 : statuses.contains(status);
    }
}
