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
 * @param isFast whether these are the shorter timings of that program
 * @param contender creates the contender on the hosts of a laboratory
 */
record ContenderSpec(String program, String name, boolean isFast, Function<Laboratory, Contender> contender) {

    /** All entrants, in the order of their turns. Each is next to the one that it is compared with. */
    static final List<ContenderSpec> ALL = List.of(
            flip(Timings.LAN, false), keepalived("1", false), flip(Timings.SHORTEST, true), keepalived("0.1", true));

    private static ContenderSpec flip(Timings timings, boolean isFast) {
        return new ContenderSpec(
                FlipContender.PROGRAM, FlipContender.name(timings), isFast, lab -> new FlipContender(lab, timings));
    }

    private static ContenderSpec keepalived(String advertInterval, boolean isFast) {
        return new ContenderSpec(
                Keepalived.PROGRAM,
                Keepalived.name(advertInterval),
                isFast,
                lab -> new Keepalived(lab, advertInterval));
    }
}
