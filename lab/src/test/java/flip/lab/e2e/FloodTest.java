package flip.lab.e2e;

import static flip.lab.e2e.ClusterExtension.FIRST;
import static flip.lab.e2e.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** An agent under a flood of packets or signals. */
@NeedsNamespaces
@Isolated("A flood needs a processor to reach its rate.")
class FloodTest {
    /**
     * Sends 20,000 datagrams with a wrong checksum, one by one. They are long enough that the
     * kernel finds the error only when the agent reads.
     */
    private static final String DAMAGED =
            """
            my ($host, $port) = @ARGV;
            socket my $raw, AF_INET, SOCK_RAW, 17 or die "socket: $!";
            for (1 .. 20_000) {
                send $raw, pack('n4 x200', 999, $port, 208, 1), 0, sockaddr_in(0, inet_aton $host) or die "send: $!";
                select undef, undef, undef, 0.00001;
            }
            """;

    @RegisterExtension private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void datagramsWithAWrongChecksumAreLimitedLikeOthers() {
        fixture.allUp(Timings.TOLERANT);
        Netns stranger = fixture.lab().hosts().client().namespace();

        stranger.run(
                "perl",
                "-MSocket",
                "-e",
                DAMAGED,
                fixture.host("flip1").ip(),
                "" + ClusterFile.PORT);

        Pattern paused = Pattern.compile("not read to the end: too many damaged packets");
        assertThat(fixture.agents().agent("flip1").awaitLine(paused, TIMEOUT)).isTrue();
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void thousandsOfReloadsBecomeFew() {
        fixture.documented(Timings.TOLERANT);
        Daemon agent = fixture.agents().start("flip");
        fixture.awaitLogLine(Pattern.compile("ready;"), "flip");

        Command.run(
                "perl",
                "-e",
                "kill(HUP => $ARGV[0]), select undef, undef, undef, 0.0003 for 1 .. 5000",
                String.valueOf(agent.pid()));
        agent.signal(Daemon.TERM);
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
        assertThat(agent.exitCode()).isZero();

        assertThat(agent.lines(Pattern.compile("has no change")).size()).isBetween(1, 250);
    }
}
