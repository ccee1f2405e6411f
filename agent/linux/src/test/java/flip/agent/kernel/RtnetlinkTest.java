package flip.agent.kernel;

import static flip.agent.kernel.ScriptedNetlink.DONE;
import static flip.agent.kernel.ScriptedNetlink.INTERRUPTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RtnetlinkTest {
    private final ScriptedNetlink kernel = new ScriptedNetlink();
    private final Rtnetlink rtnetlink = new Rtnetlink(kernel);

    RtnetlinkTest() throws IOException {}

    @Test
    void theRealKernelHasALoopback() throws IOException {
        try (Rtnetlink real = new Rtnetlink(NativeKernel.load())) {
            assertThat(real.indexOf("lo")).hasValue(1);
            assertThat(real.nameOf(1)).hasValue("lo");
            assertThat(real.nameOf(Integer.MAX_VALUE)).isEmpty();
            assertThat(real.links()).extracting(Link::name).contains("lo");
            assertThat(real.addresses()).extracting(InterfaceAddress::key).contains(key("127.0.0.1"));
        }
    }

    /** The kernel would load a module of that name. */
    @ParameterizedTest
    @ValueSource(strings = {"dccp", "all", "default", "lo/", ".", "..", "", "lo\0", "l\ud800", "longer-than-any-name"})
    void aNameOfNoInterfaceGoesIntoNoIoctl(String name) throws IOException {
        Kernel strict = new ForwardingKernel(NativeKernel.load()) {
            @Override
            public void ioctl(int fd, int request, byte[] argument) {
                throw new AssertionError("an ioctl");
            }
        };

        try (Rtnetlink real = new Rtnetlink(strict)) {
            assertThat(real.indexOf(name)).isEmpty();
        }
    }

    @Test
    void thePeerOfAPointToPointLinkIsNotTheAddress() throws IOException {
        kernel.alwaysAnswer(
                address("10.0.0.2", 0)
                        .attribute(InterfaceAddress.IFA_LOCAL, new byte[] {10, 0, 0, 1})
                        .build(),
                DONE);

        assertThat(rtnetlink.addresses()).extracting(InterfaceAddress::key).containsExactly(key("10.0.0.1"));
    }

    @Test
    void interruptedListsCountOnlyIfTheyDifferInAutoconfiguredAddressesAlone() throws IOException {
        kernel.answers =
                request -> List.of(address("fd00::" + request.sequence(), 0).build(), INTERRUPTED);
        assertThat(rtnetlink.addresses()).hasSize(1);

        kernel.answers = request -> List.of(
                address("fd00::" + request.sequence(), InterfaceAddress.IFA_F_NODAD)
                        .build(),
                INTERRUPTED);
        assertThatIOException().isThrownBy(rtnetlink::addresses);
    }

    @Test
    void damagedAddressesAreRefused() throws Throwable {
        kernel.alwaysAnswer(
                address("10.0.0.1", 0).build(), address("fd00::1", 0).build(), DONE);

        kernel.fuzz(rtnetlink::addresses);
    }

    @Test
    void damagedLinksAreRefused() throws Throwable {
        kernel.alwaysAnswer(
                NetlinkMessage.builder(Rtnetlink.RTM_NEWLINK, 0)
                        .zeros(Link.IFINFOMSG_SIZE)
                        .attribute(Link.IFLA_IFNAME, "eth0")
                        .attribute(Link.IFLA_ADDRESS, new byte[6])
                        .build(),
                DONE);

        kernel.fuzz(rtnetlink::links);
    }

    @Test
    void damagedAcknowledgementsAreRefused() throws Throwable {
        NetlinkMessage request = address("10.0.0.1", 0).build();

        kernel.fuzz(() -> rtnetlink.socket().request(List.of(request, request)));
    }

    private static NetlinkMessage.Builder address(String text, int flags) {
        AddressKey key = key(text);
        return NetlinkMessage.builder(Rtnetlink.RTM_NEWADDR, 0)
                .u8(Structs.family(key.address()))
                .u8(32)
                .u16(0)
                .u32(key.index())
                .attribute(InterfaceAddress.IFA_ADDRESS, key.address().getAddress())
                .attribute(InterfaceAddress.IFA_FLAGS, flags);
    }

    private static AddressKey key(String address) {
        return new AddressKey(1, InetAddresses.forString(address));
    }
}
