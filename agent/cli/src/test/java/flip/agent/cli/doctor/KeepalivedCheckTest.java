package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeepalivedCheckTest {
    private static final Set<InetAddress> OWN =
            Set.of(InetAddresses.forString("10.0.0.50"), InetAddresses.forString("2001:db8::50"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vrrp_instance a { virtual_ipaddress { 10.0.0.50/24 dev eth0 } }    | true
            vrrp_instance a { virtual_ipaddress_excluded { 2001:DB8:0::50 } }  | true
            vrrp_instance a { virtual_ipaddress { 10.0.0.5 } }                 | false
            vrrp_instance a { } ! virtual_ipaddress { 10.0.0.50 }              | false
            virtual_server 10.0.0.50 80 { }                                    | false
            """)
    void onlyAVirtualAddressThatFlipHasIsShared(String file, boolean isShared) {
        assertThat(KeepalivedCheck.sharedAddress(file, OWN).isPresent()).isEqualTo(isShared);
    }
}
