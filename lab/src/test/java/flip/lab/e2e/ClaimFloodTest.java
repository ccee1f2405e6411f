package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A stranger who claims many addresses, each under many hardware addresses. */
@NeedsNamespaces
@Isolated("A flood needs a processor to reach its rate.")
class ClaimFloodTest {
    private static final int ADDRESSES = 500;

    /** Sends 12,000 claims in three seconds, or a little more. */
    private static final String FLOOD =
            """
            my $announcer = Flip::Announcer->new('eth0');
            $announcer->prepare(0);
            for my $count (0 .. 11_999) {
                my $address = pack 'C C n', 10, 8, $count % $ARGV[0];
                $announcer->{mac} = pack 'C x N', 2, $count;
                $announcer->frame(1, $address, pack('x6'), $address);
                select undef, undef, undef, 0.01 if $count % 40 == 0;
            }
            """;

    @Test
    void theAgentHearsOfAThousandClaimsASecondAtMost() {
        try (Laboratory lab =
                        Laboratory.open(
                                List.of("one", "other"),
                                List.of(ClusterExtension.FIRST),
                                Duration.ofSeconds(1));
                DriverSession watch = DriverSession.watch(lab.host("one"), Map.of())) {
            for (int each = 0; each < ADDRESSES; each++) {
                watch.say(
                        "watch ip 10.8.%d.%d {\"interface\": \"eth0\"}"
                                .formatted(each / 256, each % 256));
            }
            watch.say("echo");
            assertThat(List.of(watch.next(), watch.next())).containsExactly("hello 1", "echo");

            long begun = System.nanoTime();
            String library = "-I" + Repository.root().resolve("scripts/lib");
            lab.host("other")
                    .namespace()
                    .run("perl", library, "-MFlip::Announcer", "-e", FLOOD, "" + ADDRESSES);
            long told = 0;
            while (watch.nextWithin(Duration.ofMillis(700)).isPresent()) {
                told++;
            }

            long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds() + 1;
            assertThat(told).isBetween(1000L, 1000 * seconds);
        }
    }
}
