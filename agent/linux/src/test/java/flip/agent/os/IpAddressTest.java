package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts that are addresses, and texts that are not. */
class IpAddressTest {

    @ParameterizedTest
    @CsvSource({
        "10.0.0.50, 10.0.0.50",
        "2001:DB8:0:0:0:0:0:1, 2001:db8::1",
        "2001:0db8::0001, 2001:db8::1",
        "2001:db8::, 2001:db8::",
        "2001:db8:1:2:3:4:5::, 2001:db8:1:2:3:4:5:0",
        "2001:db8:77::10.0.0.50, 2001:db8:77::a00:32",
        "2001:db8:1:2:3:4:255.255.0.0, 2001:db8:1:2:3:4:ffff:0",
        "::1:10.0.0.50, ::1:a00:32"
    })
    void eachSpellingIsRead(String text, String canonical) {
        assertThat(IpAddress.parseVirtual(text).map(IpAddress::toString)).contains(canonical);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web1",
                "10.0.50",
                "10.0.0.256",
                "10.0.0.050",
                "10.0.0.50.",
                "10.0.0.\u0665",
                "2001:db8::1::2",
                "2001:db8::00001",
                "2001:db8:1:2:3:4:5",
                "2001:db8:1:2::3:4:5:6",
                "2001:db8::10.0.50",
                "2001:db8::10.0.0.50:1",
                "2001:db8:1:2:3:4:5:10.0.0.50",
                "[2001:db8::1]",
                "fe80::1%lo"
            })
    void otherTextsAreRefused(String text) {
        assertThat(IpAddress.parseVirtual(text)).isEmpty();
    }

    @Test
    void anIpv4AddressWrittenAsIpv6IsNoVirtualAddress() {
        assertThat(IpAddress.parseVirtual("::ffff:10.0.0.50")).isEmpty();
    }

    @Test
    void aZoneNeedNotExistOnThisHost() {
        assertThat(IpAddress.parse("FE80::01%absent0").orElseThrow()).hasToString("fe80::1%absent0");
        assertThat(IpAddress.parse("10.0.0.1%eth0")).isEmpty();
    }
}
