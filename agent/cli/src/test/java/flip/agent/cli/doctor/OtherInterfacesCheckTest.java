package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.agent.address.VirtualMac;
import flip.agent.config.value.WatchedAddresses.Watched;
import flip.systems.catalog.DatumName;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OtherInterfacesCheckTest {
    @Test
    void anAddressBelongsOnTheLinkOfItsVirtualMac() {
        InetAddress address = InetAddresses.forString("10.0.0.7");
        Optional<VirtualMac> mac = VirtualMac.parse("02:00:00:00:00:50");
        Watched watched = new Watched(new DatumName("ip", "10.0.0.7"), "", "eth0", address, true, false, mac, "{}");

        assertThat(OtherInterfacesCheck.places(Set.of(watched)).get(address))
                .containsExactly("eth0", mac.orElseThrow().linkName());
    }
}
