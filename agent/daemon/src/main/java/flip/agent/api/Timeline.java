package flip.agent.api;

import java.util.List;

/**
 * A part of the answer to {@code GET /v1/timelines}: what this server has seen of some addresses or jobs of one system,
 * which have all had the same past.
 *
 * @param data ids of the addresses or jobs
 * @param periods oldest first. Each lasts until the next one begins, and the time before the first is not known
 */
public record Timeline(String system, List<String> data, List<Period> periods) {
    /** What clients got of an address or job. */
    public enum State {
        HELD,
        /** Its holder was unhealthy, or did not answer pings. */
        UNSERVED,
        NO_OWNER,
        DISABLED,
        UNKNOWN
    }

    /**
     * A time in which nothing changed.
     *
     * @param since in UTC, as ISO 8601 has it
     * @param server the holder; empty unless the state is {@link State#HELD} or {@link State#UNSERVED}
     */
    public record Period(String since, State state, String server) {}
}
