package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * What three servers say to each other when one returns, stops, or gets another disk or configuration.
 * {@link FailoverTranscriptTest} comes first.
 *
 * <p>Each line begins with the milliseconds since the start of the scene. A message takes 0.3 ms, and a write to the
 * disk 1 ms. Servers probe each other every 100 ms; a lease lasts 150 ms, and the guard 50 ms. Most scenes begin 99 ms
 * after the last pings.
 */
final class MaintenanceTranscriptTest {
    private final MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");

    /** Runs a cluster of a, b and c until just before the next probe period. */
    private MembershipCluster formed() {
        return cluster.start("a", "b", "c").runFor(Duration.ofMillis(999));
    }

    private void runFor(long millis) {
        cluster.runFor(Duration.ofMillis(millis));
    }

    /** A higher incarnation proves that everything of the lower ones is over. */
    @Test
    void aServerComesBackAfterACrash() {
        formed().crash("c").runFor(Duration.ofMillis(500));

        Transcript transcript = cluster.transcribe().withoutProbes();
        cluster.start("c");
        runFor(8);

        assertThat(transcript).hasToString("""
                          1.0  c: acts on view 2 (a up, b up, c up)
                          1.0  c: begins incarnation 3, wants up
                          1.6  c to a, b: which view do you know?
                          1.9  a to c: view 3 is chosen
                          1.9  b to c: view 3 is chosen
                          2.0  c to a, b: promise ballot 3@c; shall c come up as 3?
                          2.6  a to b, c: promise ballot 4@a; shall c come up as 3?
                          2.6  a to c: refused, since I promised ballot 4@a
                          3.2  c: acts on view 3 (a up, b up, c down)
                          3.3  b to c: promised, yes
                          3.9  b to a: promised, yes
                          3.9  c to a: promised, yes
                          4.2  a to b, c: accept view 4 (a up, b up, c up)
                          5.5  b to a: accepted
                          5.5  c to a: accepted
                          5.8  a to b, c: view 4 is chosen
                          6.7  c: has a lease
                          6.8  a: acts on view 4 (a up, b up, c up)
                          7.1  b: acts on view 4 (a up, b up, c up)
                          7.1  c: acts on view 4 (a up, b up, c up)
                        """);
    }

    /** It loses its lease first. When it hears the others again, it learns what they agreed to. */
    @Test
    void aServerThatWasCutOffComesBack() {
        formed();

        Transcript transcript = cluster.transcribe().withoutProbes();
        cluster.isolate("a");
        runFor(250);
        cluster.heal();
        runFor(60);

        assertThat(transcript).hasToString("""
                         51.0  a: has no lease any more
                         51.0  a: suspects b
                         51.0  a: suspects c
                         51.0  b: suspects a
                         51.0  c: suspects a
                        102.3  b to a: promise ballot 3@b; shall a go down? (lost)
                        102.3  b to c: promise ballot 3@b; shall a go down?
                        103.6  c to b: promised, yes
                        103.9  b to a: accept view 3 (a down, b up, c up) (lost)
                        103.9  b to c: accept view 3 (a down, b up, c up)
                        105.2  c to b: accepted
                        105.5  b to a: view 3 is chosen (lost)
                        105.5  b to c: view 3 is chosen
                        106.5  b: acts on view 3 (a down, b up, c up)
                        106.8  c: acts on view 3 (a down, b up, c up)
                        266.6  a to b, c: which view do you know?
                        266.9  b to a: view 3 is chosen
                        266.9  c to a: view 3 is chosen
                        267.2  a: releases everything
                        268.2  a: acts on view 3 (a down, b up, c up)
                        268.2  a: begins incarnation 3, wants up
                        269.5  b to a, c: promise ballot 4@b; shall a come up as 3?
                        270.8  a to b: promised, yes
                        270.8  c to b: promised, yes
                        271.1  b to a, c: accept view 4 (a up, b up, c up)
                        272.4  a to b: accepted
                        272.4  c to b: accepted
                        272.7  b to a, c: view 4 is chosen
                        273.6  a: has a lease
                        273.7  b: acts on view 4 (a up, b up, c up)
                        274.0  a: acts on view 4 (a up, b up, c up)
                        274.0  c: acts on view 4 (a up, b up, c up)
                        301.0  a: reaches b again
                        301.0  a: reaches c again
                        301.0  b: reaches a again
                        301.0  c: reaches a again
                        """);
    }

    /**
     * A ping of c says that it wants to leave. Voters promise while c still releases what it holds. When it has, a asks
     * again, and the view is chosen at once. Nobody waits for a lease to end.
     */
    @Test
    void aPlannedStopWaitsForNoTimeout() {
        formed().holdingOn("c");

        Transcript transcript = cluster.transcribe().withoutProbes();
        cluster.leave("c");
        runFor(20);
        cluster.letGo("c");
        runFor(5);

        assertThat(transcript).hasToString("""
                          1.3  a to b, c: promise ballot 3@a; shall c go out?
                          2.6  b to a: promised, not yet: not asked
                          2.6  c to a: promised, not yet: not asked
                         20.0  c: begins incarnation 2, wants out
                         20.0  c: has no lease any more
                         20.0  c to a: promised, yes
                         20.3  a to b, c: promise ballot 3@a; shall c go out?
                         20.3  a to b, c: accept view 3 (a up, b up, c out)
                         20.6  b to a: promised, yes
                         20.6  c to a: promised, yes
                         21.6  b to a: accepted
                         21.6  c to a: accepted
                         21.9  a to b, c: view 3 is chosen
                         22.9  a: acts on view 3 (a up, b up, c out)
                         23.2  b: acts on view 3 (a up, b up, c out)
                        """);
    }

    /**
     * A server that may have forgotten a promise does not vote. The view still has its former incarnation up. That one
     * is voted down first, and then the new disk is let in.
     */
    @Test
    void aServerComesBackWithoutItsDisk() {
        formed().crash("c").loseDisk("c");

        Transcript transcript = cluster.transcribe().withoutProbes();
        cluster.start("c");
        runFor(130);

        assertThat(transcript).hasToString("""
                          1.0  c: begins incarnation 1, wants up
                          1.6  c to a, b: which view do you know?
                          1.9  a to c: view 2 is chosen
                          1.9  b to c: view 2 is chosen
                          3.2  c: acts on view 2 (a up, b up, c up)
                         51.0  a: suspects c
                         51.0  b: suspects c
                        102.3  a to b, c: promise ballot 3@a; shall c go down?
                        103.6  b to a: promised, yes
                        103.9  a to b, c: accept view 3 (a up, b up, c down)
                        105.2  b to a: accepted
                        105.5  a to b, c: view 3 is chosen
                        106.5  a: acts on view 3 (a up, b up, c down)
                        106.8  b: acts on view 3 (a up, b up, c down)
                        106.8  c: acts on view 3 (a up, b up, c down)
                        108.1  a to b, c: promise ballot 4@a; shall the new disk of c be let in?
                        109.4  b to a: promised, yes
                        109.7  a to b, c: accept view 4 (a up, b up, c out)
                        111.0  b to a: accepted
                        111.3  a to b, c: view 4 is chosen
                        112.3  a: acts on view 4 (a up, b up, c out)
                        112.3  a to b, c: promise ballot 5@a; shall c come up as 1?
                        112.6  b: acts on view 4 (a up, b up, c out)
                        112.6  c: acts on view 4 (a up, b up, c out)
                        113.6  b to a: promised, yes
                        113.6  c to a: promised, yes
                        113.9  a to b, c: accept view 5 (a up, b up, c up)
                        115.2  b to a: accepted
                        115.2  c to a: accepted
                        115.5  a to b, c: view 5 is chosen
                        116.4  c: has a lease
                        116.5  a: acts on view 5 (a up, b up, c up)
                        116.8  b: acts on view 5 (a up, b up, c up)
                        116.8  c: acts on view 5 (a up, b up, c up)
                        """);
    }

    /** A configuration comes into force once a quorum has it. */
    @Test
    void aNewConfigurationComesIntoForce() {
        formed();

        Transcript transcript = cluster.transcribe().withoutProbes();
        cluster.offers("a", 2, 99);
        runFor(10);

        assertThat(transcript).hasToString("""
                          0.3  b to a: send me configuration 2
                          0.3  c to a: send me configuration 2
                          0.6  a to b, c: here is configuration 2
                          2.2  a to b, c: promise ballot 3@a; shall configuration 2 come into force?
                          3.5  b to a: promised, yes
                          3.5  c to a: promised, yes
                          3.8  a to b, c: accept view 3 (a up, b up, c up; configuration 2)
                          5.1  b to a: accepted
                          5.1  c to a: accepted
                          5.4  a to b, c: view 3 is chosen
                          6.4  a: acts on view 3 (a up, b up, c up; configuration 2)
                          6.7  b: acts on view 3 (a up, b up, c up; configuration 2)
                          6.7  c: acts on view 3 (a up, b up, c up; configuration 2)
                        """);
    }

    /**
     * An operator declares c lost for good, in a cluster that needs all three voters. The others form a new cluster,
     * with new identities, and with epochs above all that c can know.
     */
    @Test
    void anOperatorGivesUpALostVoter() {
        MembershipCluster all = new MembershipCluster(MembershipCluster.quick(), 3, "a", "b", "c");
        all.start("a", "b", "c").runFor(Duration.ofMillis(999));
        all.crash("c").runFor(Duration.ofMillis(500));

        Transcript transcript = all.transcribe().withoutProbes();
        all.recover("a", "c");
        all.runFor(Duration.ofMillis(330));

        assertThat(transcript).hasToString("""
                          0.0  a to b: shall we go on without [c]?
                          0.3  b to a: yes
                          0.6  a to b: go on without [c]
                          0.9  b to a: yes
                          2.9  b: begins incarnation 1, wants up
                          3.2  a: begins incarnation 1, wants up
                        203.2  a to b: promise ballot 1@a; shall we form a cluster?
                        204.5  b to a: promised, yes
                        204.8  a to b: accept view 1000003 (a out, b out, c out)
                        206.1  b to a: accepted
                        206.4  a to b: view 1000003 is chosen
                        207.4  a: acts on view 1000003 (a out, b out, c out)
                        207.4  a to b: promise ballot 2@a; shall a come up as 1, b come up as 1?
                        207.7  b: acts on view 1000003 (a out, b out, c out)
                        208.7  b to a: promised, yes, yes
                        209.0  a to b: accept view 1000004 (a up, b up, c out)
                        210.3  b to a: accepted
                        210.6  a to b: view 1000004 is chosen
                        210.6  a: has a lease
                        210.9  b: has a lease
                        211.6  a: acts on view 1000004 (a up, b up, c out)
                        211.9  b: acts on view 1000004 (a up, b up, c out)
                        """);
    }
}
