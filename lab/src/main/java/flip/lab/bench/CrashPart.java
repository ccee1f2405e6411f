package flip.lab.bench;

import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures a crash of the owner's host, until its successor answers the client. */
record CrashPart(int runs) implements Part {
    @Override
    public String name() {
        return "crash";
    }

    @Override
    public String about() {
        return """
        The owner's host crashes at a random moment. Its link, its processes and its addresses are gone at
        once. The time runs from the owner's last answer to the client until the first answer of its successor.""";
    }

    @Override
    public boolean isFirstFault() {
        return true;
    }

    @Override
    public boolean isFor(Entrant entrant) {
        return true;
    }

    @Override
    public List<Figures> run(Arena arena, int number) {
        arena.waitForRandomPhase();
        long crashed = System.nanoTime();
        arena.owner().crash();
        long answered = arena.answerFrom(Contender.SUCCESSOR, crashed).at();
        // The command that pulls the cable needs some milliseconds to start.
        Duration silence =
                arena.lab().answers().longestSilence(Contender.ADDRESS, crashed, answered);
        return List.of(
                Figures.millis(
                        "owner's crash to an answer of its successor",
                        arena.contender().name(),
                        silence.toNanos()));
    }
}
