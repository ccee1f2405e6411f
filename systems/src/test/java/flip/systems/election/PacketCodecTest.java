package flip.systems.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.wire.WireException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PacketCodecTest {
    private static final ServerId LONGEST = new ServerId("s".repeat(ServerId.MAX_BYTES));

    /** 1,200 bytes, less the seal. */
    private static final int DATAGRAM_PAYLOAD_BYTES = 1158;

    private static final Candidacy CANDIDACY =
            new Candidacy("é", new Peer("www", 99), Duration.ofNanos(2_000_000_001), -5);

    private final Packet sample = packet(
            claim(Duration.ofDays(800)),
            new Update.Withdraw("/b"),
            new Update.Reported(Optional.empty()),
            new Update.Reported(Optional.of(ElectionLimits.MAX_TTL)),
            new Update.Store("/c", Optional.empty()),
            new Update.Store("/c", Optional.of(new LockRecord(LONGEST, 7, CANDIDACY, true, Duration.ofNanos(8)))),
            new Update.Synced(Duration.ofNanos(9)),
            new Update.Deny(10),
            new Update.Resign("/c", 11),
            new Update.Grant(5, Long.MAX_VALUE),
            new Update.Announce("/d", Optional.empty()),
            new Update.Announce("/e", Optional.of(new Leader("é", "", LONGEST, 6))));

    @Test
    void eachKindOfUpdateIsReadAsItWasWritten() throws WireException {
        assertThat(PacketCodec.decode(PacketCodec.encode(sample))).isEqualTo(sample);
    }

    @Test
    void aWaitThatIsTooLongIsCutToWholeMilliseconds() throws WireException {
        Packet sent = packet(claim(Duration.ofDays(1_000_000)));

        Packet read = PacketCodec.decode(PacketCodec.encode(sent));

        assertThat(read).isNotEqualTo(sent);
        assertThat(PacketCodec.decode(PacketCodec.encode(read))).isEqualTo(read);
    }

    @Test
    void aPacketThatIsCutAnywhereIsRefused() {
        byte[] whole = PacketCodec.encode(sample);

        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> PacketCodec.decode(cut)).isInstanceOf(WireException.class);
        }
    }

    @Test
    void theLongestUpdateAndTheLongestHeaderFitOneDatagram() {
        Leader leader = new Leader("i".repeat(64), "v".repeat(512), LONGEST, Long.MAX_VALUE);

        assertThat(PacketCodec.sizeOf(new Update.Announce("p".repeat(128), Optional.of(leader))))
                .isLessThan(PacketCodec.MAX_UPDATE_BYTES);
        assertThat(PacketCodec.encode(packet()).length + PacketCodec.MAX_UPDATE_BYTES)
                .isLessThan(DATAGRAM_PAYLOAD_BYTES);
    }

    private static Update claim(Duration waited) {
        return new Update.Claim("/a", 3, CANDIDACY, 4, 5, true, waited, -1);
    }

    private static Packet packet(Update... updates) {
        return new Packet(
                -1,
                LONGEST,
                LONGEST,
                Optional.of(LONGEST),
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                ImmutableList.copyOf(updates));
    }
}
