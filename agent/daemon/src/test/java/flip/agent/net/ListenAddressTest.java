package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.net.InetAddresses;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressTest {
    @Test
    void anAddressIsItself() throws UnknownHostException {
        assertThat(ListenAddress.of("127.0.0.2").getHostAddress()).isEqualTo("127.0.0.2");
        assertThat(ListenAddress.of("::1").isLoopbackAddress()).isTrue();
        assertThat(ListenAddress.of("localhost").isLoopbackAddress()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        ",          127.0.0.2,           127.0.0.1, 127.0.0.2",
        ",          192.0.2.7,           127.0.0.1, 0.0.0.0",
        ",          2001:db8::7,         127.0.0.1, ::",
        ",          fe80::7%nosuch0,     127.0.0.1, ::",
        ",          192.0.2.7 127.0.0.2, 0.0.0.0,   127.0.0.2",
        ",          192.0.2.7 127.0.0.2, 192.0.2.7, 192.0.2.7",
        ",          web1.invalid,        fd00::1,   ::",
        "127.0.0.9, 192.0.2.7,           127.0.0.1, 127.0.0.9"
    })
    void aMemberListensAtItsAddressOrElseOnAll(@Nullable String bind, String hosts, String present, String expected) {
        Server self = new Server(new ServerId("a"), ImmutableList.copyOf(hosts.split(" ", -1)), 7, Server.LAST, true);

        assertThat(ListenAddress.select(Optional.ofNullable(bind), self, InetAddresses.forString(present)))
                .isEqualTo(new InetSocketAddress(InetAddresses.forString(expected), 7));
    }
}
