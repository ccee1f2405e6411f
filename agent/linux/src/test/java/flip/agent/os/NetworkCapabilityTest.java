package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCapabilityTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "root, 000001ffffffffff, 000001ffffffffff, []",
        "Docker, 00000000a80425fb, 00000000a80425fb, [CAP_NET_ADMIN]",
        "one ambient capability, 1000, 000001ffffffffff, [CAP_NET_RAW]",
        "a user who may have sudo, 0, 000001ffffffffff, []",
        "all dropped, 0, 0, '[CAP_NET_ADMIN, CAP_NET_RAW]'",
        "no Linux, '', '', []"
    })
    void findsWhatIsMissing(String who, String effective, String bounding, String missing) {
        assertThat(NetworkCapability.missing(effective, bounding)).as(who).hasToString(missing);
    }
}
