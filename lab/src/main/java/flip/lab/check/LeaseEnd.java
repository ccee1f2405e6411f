package flip.lab.check;

import java.time.Duration;

/**
 * Ends of the leases of one server. All times are those of the simulation.
 *
 * @param granted end of the longest lease since its host booted. The voters wait for that end, whatever became of the
 *     process, and nobody takes over before
 * @param held end of the last lease as its process knows it. From then on, the process releases its data. This may be
 *     sooner, for instance when a clock jumped or another process began
 */
public record LeaseEnd(Duration granted, Duration held) {}
