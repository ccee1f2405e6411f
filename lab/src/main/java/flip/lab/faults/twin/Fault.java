package flip.lab.faults.twin;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A fault of a step.
 *
 * @param kind what happens
 * @param server the server that it happens to; ignored by faults of the network and of the third vote
 * @param start time from the start of the step
 * @param size the time that the kind's sentence names; zero if it names none
 */
record Fault(Kind kind, String server, Duration start, Duration size) {
    /** The part of the world that a fault changes. */
    enum Target {
        /** The failover program of one server ends, perhaps with its host. */
        PROGRAM,
        BOTH_HOSTS,
        /** A server is disturbed, and its program goes on. */
        SERVER,
        SERVICE,
        SWITCH,
        FIREWALL,
        THIRD_HOST
    }

    /** The kinds of faults. One that does not end by itself lasts until the step repairs it. */
    enum Kind {
        CRASH(Target.PROGRAM, "%1$s crashes", 0, 0),
        REBOOT(Target.PROGRAM, "%1$s reboots, and is off for %2$s", 1000, 5000),
        RESTART(Target.PROGRAM, "the program restarts on %1$s", 0, 0),
        CABLE(Target.SERVER, "the cable of %1$s is pulled", 0, 0),
        SILENT_PORT(Target.SWITCH, "the switch port of %1$s falls silent", 0, 0),
        SILENT_SWITCH(Target.SWITCH, "the switch is silent for %2$s", 1000, 6000),
        BLOCKED_HEARTBEATS(Target.FIREWALL, "heartbeats between the servers are blocked", 0, 0),
        PAUSE(Target.SERVER, "%1$s pauses for %2$s", 500, 2000),
        CLOCK_STEP(Target.SERVER, "the time of day of %1$s steps by %2$s", -2000, 2000),
        DEAD_SERVICE(Target.SERVICE, "HAProxy dies on %1$s", 0, 0),
        FLAPPING_SERVICE(Target.SERVICE, "HAProxy on %1$s dies three times for %2$s", 1000, 4500),
        SLOW_THIRD_VOTE(Target.THIRD_HOST, "the third vote needs up to %2$s to answer", 500, 2000),
        ABSENT_THIRD_VOTE(Target.THIRD_HOST, "the third vote goes away", 0, 0),
        FIRST_RETURNS(Target.BOTH_HOSTS, "both shut down, %1$s first, and only %1$s boots", 0, 0),
        LAST_RETURNS(Target.BOTH_HOSTS, "both shut down, %1$s last, and only %1$s boots", 0, 0);

        private final Target target;
        private final String sentence;
        private final int minMillis;
        private final int maxMillis;

        Kind(Target target, String sentence, int minMillis, int maxMillis) {
            this.target = target;
            this.sentence = sentence;
            this.minMillis = minMillis;
            this.maxMillis = maxMillis;
        }
    }

    /** Draws a fault. Two of three hit lb1, which always begins with an address. */
    static Fault random(SplittableRandom random, Duration start) {
        Kind kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
        String server = random.nextInt(3) == 0 ? Layout.LB2 : Layout.LB1;
        long tenths = random.nextInt(kind.minMillis / 100, kind.maxMillis / 100 + 1);
        return new Fault(kind, server, start, Duration.ofMillis(100 * tenths));
    }

    boolean is(Kind... kinds) {
        return List.of(kinds).contains(kind);
    }

    /** Returns whether one of the two faults would undo the other, or leave it nothing to act on. */
    boolean conflictsWith(Fault other) {
        return excludes(other) || other.excludes(this);
    }

    private boolean excludes(Fault other) {
        Target theirs = other.kind.target;
        boolean needsHost =
                !EnumSet.of(Target.SWITCH, Target.FIREWALL, Target.THIRD_HOST).contains(theirs);
        boolean sameServer = server.equals(other.server);
        return switch (kind.target) {
            case BOTH_HOSTS -> needsHost;
            case PROGRAM -> needsHost && sameServer;
            case SERVER -> kind == other.kind && sameServer;
            case SERVICE -> theirs == Target.SERVICE && sameServer;
            case SWITCH, FIREWALL, THIRD_HOST -> theirs == kind.target;
        };
    }

    @Override
    public String toString() {
        return "at " + Times.seconds(start) + " " + kind.sentence.formatted(server, Times.seconds(size));
    }
}
