package flip.lab.run;

import flip.lab.sim.Fault;
import flip.lab.sim.Report;
import flip.lab.sim.Seed;
import flip.lab.sim.Swarm;
import java.util.EnumSet;

/** Simplifies a violation: leaves out the faults that it does not need. */
final class Minimiser {
    private Minimiser() {}

    /**
     * Faults that the violation needs. Each fault in turn is left out for good, if the seed still breaks the same
     * invariant.
     *
     * @param first result of the seed with all faults; a violation
     * @param swarm family of the seed
     */
    static EnumSet<Fault> faults(Report first, Swarm swarm) {
        String invariant = first.violation().orElseThrow().invariant();
        EnumSet<Fault> needed = EnumSet.noneOf(Fault.class);
        needed.addAll(first.faults());
        for (Fault fault : first.faults()) {
            EnumSet<Fault> fewer = EnumSet.copyOf(needed);
            fewer.remove(fault);
            Report again = Seed.run(first.seed(), swarm.allowing(fewer));
            if (again.violation().filter(it -> it.invariant().equals(invariant)).isPresent()) {
                needed = fewer;
            }
        }
        return needed;
    }
}
