package flip.lab.faults;

import flip.lab.e2e.Timings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Cell of the matrix: one fault, and everything about its measurement.
 *
 * @param name name on the command line and on the page
 * @param about description of the fault, for the page
 * @param size number of servers and addresses
 * @param timings timings of the protocol
 * @param runs number of runs of each variant
 * @param variants number of variants of the fault, which take turns
 * @param setups programs that are measured
 * @param preparation steps before the agents start
 * @param fault fault of each run; runs are counted from 1
 * @param settling everything that must happen after the fault, which limits the time for that
 * @param allowed what is allowed of an address on two servers
 * @param wanted further requirements
 * @param noticed shortest silence of the client that counts
 * @param length approximate length of a run
 * @param moreStableThanOthers whether flip must have less than a tenth of the moves of keepalived
 * @param alone whether no other cell may be measured at the same time, because the limits are tens of milliseconds, or
 *     because the cell keeps the machine busy
 */
record FaultScenario(
        String name,
        String about,
        Size size,
        Timings timings,
        int runs,
        int variants,
        Set<Setup> setups,
        Preparation preparation,
        IntFunction<Injection> fault,
        SettleLimit settling,
        Function<Setup, AllowedOverlap> allowed,
        Map<Setup, List<Requirement>> wanted,
        Duration noticed,
        Duration length,
        boolean moreStableThanOthers,
        boolean alone) {

    static Builder named(String name, String about) {
        return new Builder(name, about);
    }

    /** Requirements for one program. There are none for others than flip. */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<Requirement> requirements(Setup setup) {
        if (!setup.isFlip()) {
            return List.of();
        }
        AllowedOverlap allows = allowed.apply(setup);
        List<Requirement> requirements = new ArrayList<>();
        requirements.add(Requirement.worst(Metric.PLUMBED, allows.plumbedMillis()));
        requirements.add(Requirement.worst(Metric.ANSWERING, allows.answeringMillis()));
        double bound = settling.bound(timings).toMillis();
        requirements.add(Requirement.worst(Metric.SETTLED, bound));
        requirements.addAll(wanted.getOrDefault(setup, List.of()));
        return requirements;
    }

    /** Approximate time of all runs with these setups. */
    Duration estimate(Set<Setup> measured, int times) {
        int all = times * variants;
        long programs = setups.stream().filter(measured::contains).count();
        Duration starts = Duration.ofSeconds(6).multipliedBy((all + ScenarioRunner.RUNS - 1) / ScenarioRunner.RUNS);
        return length.multipliedBy(all).plus(starts).multipliedBy(programs);
    }

    /** Builder of a cell. It begins with the values that most cells have. */
    static final class Builder {
        private static final Duration MIN_OUTAGE = Duration.ofMillis(30);

        private final String name;
        private final String about;
        private Size size = Size.DOCUMENTED;
        private Timings timings = Timings.LAN;
        private int runs = 5;
        private int variants = 1;
        private boolean moreStableThanOthers;
        private boolean alone;
        private final EnumSet<Setup> setups = EnumSet.complementOf(EnumSet.of(Setup.KEEPALIVED));
        private Preparation preparation = Preparation.NONE;
        private SettleLimit settling = SettleLimit.HEAL;
        private Function<Setup, AllowedOverlap> allowed = setup -> AllowedOverlap.NOTHING;
        private final Map<Setup, List<Requirement>> wanted = new EnumMap<>(Setup.class);
        private Duration noticed = MIN_OUTAGE;
        private Duration extra = Duration.ZERO;

        private Builder(String name, String about) {
            this.name = name;
            this.about = about;
        }

        Builder size(int servers, int addresses) {
            size = new Size(servers, addresses);
            return this;
        }

        Builder timings(Timings chosen) {
            timings = chosen;
            return this;
        }

        Builder runs(int number) {
            runs = number;
            return this;
        }

        /** Sets the number of variants. Each of them has the full number of runs. */
        Builder variants(int number) {
            variants = number;
            return this;
        }

        Builder moreStableThanOthers() {
            moreStableThanOthers = true;
            return this;
        }

        /** Allows no other cell to be measured at the same time. */
        Builder alone() {
            alone = true;
            return this;
        }

        /** Measures Debian's keepalived, too. */
        Builder besideKeepalived() {
            setups.add(Setup.KEEPALIVED);
            return this;
        }

        Builder only(Setup... chosen) {
            setups.clear();
            setups.addAll(List.of(chosen));
            return this;
        }

        Builder prepared(Preparation chosen) {
            preparation = chosen;
            return this;
        }

        Builder settling(SettleLimit chosen) {
            settling = chosen;
            return this;
        }

        Builder allowing(Function<Setup, AllowedOverlap> chosen) {
            allowed = chosen;
            return this;
        }

        /** Adds a requirement for all setups of flip. */
        Builder wanting(Requirement requirement) {
            setups.stream().filter(Setup::isFlip).forEach(setup -> wanting(setup, requirement));
            return this;
        }

        Builder wanting(Setup setup, Requirement requirement) {
            wanted.computeIfAbsent(setup, each -> new ArrayList<>()).add(requirement);
            return this;
        }

        Builder noticing(Duration silence) {
            noticed = silence;
            return this;
        }

        /** Adds to the usual length of a run. */
        Builder taking(Duration more) {
            extra = more;
            return this;
        }

        FaultScenario fault(Injection fault) {
            return faults(run -> fault);
        }

        FaultScenario faults(IntFunction<Injection> fault) {
            Duration length = timings.pingTimeout()
                    .plus(timings.guard())
                    .multipliedBy(2)
                    .plus(timings.gossipInterval().multipliedBy(4))
                    .plus(Duration.ofSeconds(2))
                    .plus(extra);
            return new FaultScenario(
                    name,
                    about,
                    size,
                    timings,
                    runs,
                    variants,
                    Set.copyOf(setups),
                    preparation,
                    fault,
                    settling,
                    allowed,
                    Map.copyOf(wanted),
                    noticed,
                    length,
                    moreStableThanOthers,
                    alone);
        }
    }
}
