package flip.agent.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetlinkMessageTest {
    private static final NetlinkMessage MESSAGE = NetlinkMessage.builder(0xa0c, 0x400)
            .u8(200)
            .u8(0)
            .u16(60_000)
            .attribute(1, "eth0")
            .beginNested(2)
            .attribute(1, 7)
            .endNested()
            .beginNested(2)
            .attribute(1, 8)
            .endNested()
            .build();

    @Test
    void aMessageBehindOneOfOddLengthIsReadBack() throws IOException {
        NetlinkMessage odd = NetlinkMessage.builder(20, 0).u8(1).build();

        NetlinkMessage read = NetlinkMessage.decode(NetlinkMessage.encode(List.of(odd, MESSAGE.numbered(9, 1))))
                .get(1);

        assertThat(List.of(read.type(), read.flags(), read.sequence(), read.u8(0), read.u16(2)))
                .containsExactly(0xa0c, 0x401, 9, 200, 60_000);
        assertThat(read.attributes(4).string(1)).isEqualTo("eth0");
        assertThat(read.attributes(4).allNested(2))
                .extracting(it -> it.u32(1, 0))
                .containsExactly(7, 8);
    }

    @Test
    void aMissingAttributeIsDamageOnlyIfItIsRequired() throws IOException {
        Attributes attributes = MESSAGE.attributes(4);

        assertThat(attributes.nested(3).bytes(1)).isEmpty();
        assertThat(attributes.u32(3, -1)).isEqualTo(-1);
        assertThatIOException().isThrownBy(() -> attributes.require(3));
    }

    @Test
    void aMessageThatIsCutAnywhereIsDamaged() {
        byte[] whole = NetlinkMessage.encode(List.of(MESSAGE));

        for (int length = 1; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatIOException().isThrownBy(() -> NetlinkMessage.decode(cut));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 7, 12, 0xffff})
    void aNumberWithAWrongLengthIsDamaged(int length) {
        NetlinkMessage message = NetlinkMessage.builder(20, 0)
                .beginNested(1)
                .u16(length)
                .u16(1)
                .u32(0)
                .endNested()
                .attribute(2, 0)
                .build();

        assertThatIOException().isThrownBy(() -> message.attributes(0).nested(1).u32(1, 0));
    }

    @Test
    void anAttributeThatIsTooLongIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NetlinkMessage.builder(20, 0)
                        .beginNested(1)
                        .zeros(1 << 16)
                        .endNested());
    }
}
