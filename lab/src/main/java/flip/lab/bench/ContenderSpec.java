package flip.lab.bench;

import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import flip.lab.measure.Keepalived;
import java.util.List;
import java.util.function.Function;

/**
 * Entrant of the bench: a program with its timings.
 *
 * @param program name on the command line
 * @param name name in the tables
 * @param contender creates the contender on the hosts of a laboratory
 */
record ContenderSpec(String program, String name, Function<Laboratory, Contender> contender) {
    static final ContenderSpec FLIP_DEFAULT = flip(Timings.LAN);
    static final ContenderSpec KEEPALIVED_DEFAULT = keepalived("1");

    /** Outlasts as long a pause as {@link #KEEPALIVED_DEFAULT}. */
    static final ContenderSpec FLIP_VM = flip(Timings.VM);

    static final ContenderSpec FLIP_SHORTEST = flip(Timings.SHORTEST);

    /** All entrants, in the order of their turns. Each is next to the one that it is compared with. */
    static final List<ContenderSpec> ALL =
            List.of(FLIP_DEFAULT, KEEPALIVED_DEFAULT, FLIP_VM, FLIP_SHORTEST, keepalived("0.1"));

    private static ContenderSpec flip(Timings timings) {
        return new ContenderSpec(
                FlipContender.PROGRAM, FlipContender.name(timings), lab -> new FlipContender(lab, timings));
    }

    private static ContenderSpec keepalived(String advertInterval) {
        return new ContenderSpec(
                Keepalived.PROGRAM, Keepalived.name(advertInterval), lab -> new Keepalived(lab, advertInterval));
    }
}
