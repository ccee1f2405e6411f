package flip.systems.catalog;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A health check, which decides whether a server may have the data of a system (docs/guides/health.md).
 *
 * @param words what is checked: one word, or a program with its arguments
 * @param exists whether a file must be there, or must not
 * @param interval time from the start of one try to the start of the next; longer if the try takes longer
 * @param timeout time after which a try has failed
 * @param rise successes in a row after which the check passes
 * @param fall failures in a row after which the check fails
 * @param failure fitness of the server while the check fails
 * @param role whether the check tells the primary from the standbys. Then its failure is no fault
 * @param authoritative whether a role check asks whoever chooses the primary, such as Patroni, instead of the service
 * @param penalty weight of a failure, by which deprioritized servers are ranked; 0 if the check has none
 * @param http what an http check accepts
 * @param user user of a command, if it is not that of the agent
 */
public record HealthCheck(
        Kind kind,
        ImmutableList<String> words,
        boolean exists,
        Duration interval,
        Duration timeout,
        int rise,
        int fall,
        Fitness failure,
        boolean role,
        boolean authoritative,
        int penalty,
        HttpOptions http,
        Optional<RunAs> user) {
    /** Highest penalty of one check. */
    public static final int MAX_PENALTY = 1000;

    /** Protocol level of the first agents that can read {@code authoritative}. */
    public static final long AUTHORITATIVE_LEVEL = 3;

    /** A URL. Its groups are the scheme, and the host with the path. */
    private static final Pattern URL = Pattern.compile("(?<![A-Za-z])([A-Za-z]+://)(?:[^\\s/?#]*@)?([^\\s?#]*)\\S*");

    /** The query of a URL that is written without a scheme, as curl allows. */
    private static final Pattern QUERY = Pattern.compile("\\?[^\\s=?]*=\\S*");

    /** Makes a check without a role, a penalty, a user or options for http. */
    public HealthCheck(
            Kind kind,
            ImmutableList<String> words,
            boolean exists,
            Duration interval,
            Duration timeout,
            int rise,
            int fall,
            Fitness failure) {
        this(
                kind,
                words,
                exists,
                interval,
                timeout,
                rise,
                fall,
                failure,
                false,
                false,
                0,
                HttpOptions.DEFAULT,
                Optional.empty());
    }

    /**
     * Type of a check. Switch over it without a {@code default}, so that the compiler finds each place for a new one.
     */
    public enum Kind {
        HTTP,
        TCP,
        PROCESS,
        PING,
        FILE,
        COMMAND,
        INTERFACE,
        PLUGIN;

        /** Key in the configuration. */
        public String key() {
            return Ascii.toLowerCase(name());
        }
    }

    /** Returns this check with another role and penalty. */
    public HealthCheck with(boolean role, int penalty) {
        return new HealthCheck(
                kind, words, exists, interval, timeout, rise, fall, failure, role, false, penalty, http, user);
    }

    /** Returns this check as an authoritative role check. */
    public HealthCheck asAuthoritative() {
        return new HealthCheck(kind, words, exists, interval, timeout, rise, fall, failure, true, true, 0, http, user);
    }

    /**
     * Returns this check with fixed values for rise, fall, failure, role and penalty. Those only interpret the results,
     * so two checks that run the same test become equal.
     */
    public HealthCheck withoutThresholds() {
        return new HealthCheck(
                kind, words, exists, interval, timeout, 1, 1, Fitness.UNFIT, false, false, 0, http, user);
    }

    /**
     * Identifies this check among those of its system. It changes with each setting except {@code authoritative}, which
     * only placement reads.
     */
    public long id() {
        return Wire.digest(List.of(
                        kind,
                        String.join("\0", words),
                        exists,
                        interval,
                        timeout,
                        rise,
                        fall,
                        failure,
                        role,
                        penalty,
                        http,
                        user.map(RunAs::toString).orElse(""))
                .toString());
    }

    /** Grade of a server on which only this check fails. */
    public Grade grade() {
        return penalty > 0
                ? new Grade(penalty)
                : HealthCondition.of(failure, "").now();
    }

    /** Returns whether a failure only steers the data away, and says nothing about the service. */
    public boolean isAdvisory() {
        return switch (kind) {
            case PING, FILE, INTERFACE -> failure == Fitness.AVOIDED;
            case HTTP, TCP, PROCESS, COMMAND, PLUGIN -> false;
        };
    }

    /** The URL, address, name or path. */
    public String target() {
        return words.get(0);
    }

    /**
     * Returns a text without the user, the query and the fragment of any URL in it. They may contain a password, and
     * the name of a check appears in the status, the events, the log and the alerts of every server.
     */
    public static String withoutSecrets(String text) {
        return QUERY.matcher(URL.matcher(text).replaceAll("$1$2")).replaceAll("");
    }

    /**
     * Names the check among those of its system. Two checks may differ only in what their names leave out, and the
     * position in the list, counted from 1, then tells them apart.
     */
    public String nameAmong(List<HealthCheck> checks) {
        String name = toString();
        boolean isAmbiguous = checks.stream().anyMatch(it -> !it.equals(this) && name.equals(it.toString()));
        return isAmbiguous ? name + " (check " + (checks.indexOf(this) + 1) + ")" : name;
    }

    /**
     * Hides what follows the first word of a name, and the value of a variable in its place. A name may contain a
     * space, but so does a command line that was written there by mistake.
     */
    public static String withoutArguments(String name) {
        return name.strip().replaceFirst("(?s)([\\s=]).*", "$1***");
    }

    /** The target as every report shows it, in text or in JSON: without the parts that may contain a password. */
    public String maskedTarget() {
        String masked = withoutSecrets(target());
        return switch (kind) {
            case PROCESS, COMMAND, PLUGIN -> withoutArguments(masked);
            case HTTP, TCP, PING, FILE, INTERFACE -> masked;
        };
    }

    /** Names the check for people, by its kind and its {@link #maskedTarget}. */
    @Override
    public String toString() {
        return kind.key() + " " + Ascii.truncate(maskedTarget(), 100, "...");
    }
}
