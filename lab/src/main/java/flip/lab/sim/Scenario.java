package flip.lab.sim;

import com.google.common.collect.ImmutableSet;

/**
 * Plan of one run, as it grows from a seed: a cluster, and its faults. A span is L + g.
 *
 * @param simConfig first configuration
 * @param faults faults of the run
 * @param pace average number of spans between two faults
 * @param chaosSpans number of spans with faults
 * @param early whether faults begin before the cluster has formed
 * @param rounds number of rounds, each with faults first and calm after them
 */
record Scenario(
        SimConfig simConfig, ImmutableSet<Fault> faults, double pace, int chaosSpans, boolean early, int rounds) {}
