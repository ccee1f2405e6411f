package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A stranger who answers for the target of a health check. */
@NeedsNamespaces
class HostileAnswerTest {
    /**
     * Answers each connection with the start of a handshake of TLS 1.2. A name in its certificate
     * has 8,140 sets of indefinite length. Java 17 keeps a copy of the remaining bytes for each:
     * 130 MB.
     */
    private static final String TARGET =
            """
            use IO::Socket::INET;
            sub h { pack 'H*', $_[0] }
            sub der { my $tag = shift; my $all = join '', @_; length $all < 128 ? pack 'C C/a', $tag, $all : pack 'C C n/a', $tag, 0x82, $all }
            sub sized { pack 'x n/a', $_[0] }
            my ($algorithm, $name) = map { h($_) } '300b06092a864886f70d01010b', '300c310a300806035504030c0178';
            my $time = der(0x17, '200101000000Z');
            my $sets = der(0x30, der(0xa4, der(0x30, h('31800000') x 8140)));
            my $signed = der(0x30, h('a003020102020101'), $algorithm, $name, der(0x30, $time, $time), $name,
                h('300a300406022a0303020000'), der(0xa3, der(0x30, der(0x30, h('0603551d11'), der(4, $sets)))));
            my $handshake = h('02') . sized(h('0303' . '01' x 32 . '00c02f000005ff01000100'))
                . h('0b') . sized(sized(sized(der(0x30, $signed, $algorithm, h('03020000')))));
            my $server = IO::Socket::INET->new(LocalPort => 443, Listen => 5) or die;
            ($|, $SIG{PIPE}) = (1, 'IGNORE');
            for (my $count = 1; my $asked = $server->accept; $count++) {
                sysread $asked, my $hello, 4096;
                print {$asked} map { h('160303') . pack 'n/a', $_ } unpack '(a16000)*', $handshake;
                1 while sysread $asked, my $rest, 4096;
                print "answered $count\\n";
            }
            """;

    @RegisterExtension private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aCertificateThatFillsAnyHeapOnlyFailsTheCheck() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        String check = "[{\"http\": \"https://%s/\"}]".formatted(fixture.host("flip2").ip());
        file.system(ClusterFile.SYSTEM).add("health", JsonParser.parseString(check));
        Daemon target =
                Daemon.start(
                        fixture.host("flip2"),
                        List.of("perl", "-e", TARGET),
                        Map.of(),
                        fixture.agents().folder().resolve("target.log"));

        fixture.agents().startAll();

        assertThat(target.awaitLine(Pattern.compile("answered 12"), ClusterExtension.TIMEOUT))
                .isTrue();
        fixture.awaitProblem("flip2", "flip1 is unfit for ip");
        assertThat(file.serverIds()).allMatch(id -> fixture.agents().agent(id).isRunning());
        assertThat(fixture.agents().diagnostics()).doesNotContain("nearly full");
    }
}
