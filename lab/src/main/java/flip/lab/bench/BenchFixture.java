package flip.lab.bench;

import flip.lab.e2e.ClientResponses;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timeline;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Contender on the hosts of the laboratory, with the steps that all parts of the bench share. */
final class BenchFixture {
    /** Time without a change after which all is calm. The client asks many questions in it. */
    private static final Duration CALM = Duration.ofMillis(300);

    private final Laboratory lab;
    private final Contender contender;
    private final RandomGenerator random;

    BenchFixture(Laboratory lab, Contender contender, RandomGenerator random) {
        this.lab = lab;
        this.contender = contender;
        this.random = random;
    }

    Laboratory lab() {
        return lab;
    }

    Contender contender() {
        return contender;
    }

    Host owner() {
        return lab.host(Contender.OWNER);
    }

    /** Starts the contender everywhere, and waits until each address is in its place. */
    void startAll() {
        long start = System.nanoTime();
        contender.hosts().forEach(contender::start);
        awaitHome(start);
    }

    /** Waits until both addresses stay where they belong, and the client reaches them. */
    void awaitHome(long since) {
        awaitTable("both addresses are at home", BenchFixture::isHome);
        Duration calm = contender.period().multipliedBy(2).plus(CALM);
        while (!lab.timeline().staysAsItIs(calm)) {
            awaitTable("both addresses stay at home", BenchFixture::isHome);
            failWhen(System.nanoTime() - since > 4 * contender.limit().toNanos(), "no calm");
        }
        answerFrom(Contender.OWNER, System.nanoTime());
    }

    private static boolean isHome(Timeline timeline) {
        return timeline.holders(Contender.ADDRESS).equals(Set.of(Contender.OWNER))
                && timeline.holders(Contender.OTHER_ADDRESS).equals(Set.of(Contender.SUCCESSOR));
    }

    void awaitTable(String what, Predicate<Timeline> shape) {
        failWhen(!lab.timeline().await(shape, contender.limit()), what + ": not in time");
    }

    /** The first answer of a host after a moment. */
    ClientResponses.Answer answerFrom(String host, long since) {
        return lab.answers()
                .awaitFrom(Contender.ADDRESS, host, since, contender.limit())
                .orElseThrow(() -> failure("no answer from " + host, since));
    }

    /** Waits for a random part of the contender's period, so that faults come at any moment of it. */
    void waitForRandomPhase() {
        letPass(Duration.ofNanos(random.nextLong(contender.period().toNanos())));
    }

    /** Waits for a heartbeat of the owner, and then for the middle of one of so many equal parts of its period. */
    void waitForPhase(int number, int parts) {
        try (Sniffer sniffer = Sniffer.from(lab.hosts(), owner())) {
            failWhen(sniffer.awaitHeartbeat(ClusterFile.PORT, contender.limit()).isEmpty(), "no heartbeat");
            // Closing the sniffer takes a while, but equally long for each part.
            letPass(contender.period().multipliedBy(2L * number - 1).dividedBy(2L * parts));
        }
    }

    /** Crashes the owner's host, and returns the longest silence until its successor answers. */
    Duration silenceOfCrash() {
        long crashed = System.nanoTime();
        owner().crash();
        long answered = answerFrom(Contender.SUCCESSOR, crashed).at();
        // The command that pulls the cable needs some milliseconds to start.
        return lab.answers().longestSilence(Contender.ADDRESS, crashed, answered);
    }

    /** Starts the owner's program again, and returns the longest silence until the address is back there. */
    Duration silenceOfReturn() {
        long started = System.nanoTime();
        contender.start(Contender.OWNER);
        awaitHome(started);
        return lab.answers()
                .longestSilence(
                        Contender.ADDRESS,
                        started,
                        answerFrom(Contender.OWNER, started).at());
    }

    /** Lets time pass. This is a length that belongs to the measurement, and not a wait for a condition. */
    static void letPass(Duration length) {
        long until = System.nanoTime() + length.toNanos();
        for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private void failWhen(boolean failed, String what) {
        if (failed) {
            throw failure(what, System.nanoTime() - contender.limit().toNanos());
        }
    }

    private IllegalStateException failure(String what, long since) {
        return new IllegalStateException(
                contender.name() + ": " + what + "\n" + lab.timeline().describe(since) + contender.diagnostics());
    }
}
