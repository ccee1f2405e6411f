package flip.agent.api;

/**
 * One thing that happened, as {@code flip events} shows it.
 *
 * @param id number that grows with each event of this server
 * @param time in UTC, as ISO 8601 has it
 * @param kind agent, cluster, vote, health, move, script or driver
 * @param text one sentence
 */
public record EventRecord(long id, String time, String kind, String text) {}
