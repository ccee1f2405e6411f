package flip.membership.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Bytes;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Change;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Message;
import flip.membership.protocol.Round;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wire format refuses broken bytes, and skips additions. */
class WireFormatTest {
    @Test
    void anotherVersionIsRefusedByName() {
        byte[] bytes = ping();
        bytes[0] = 3;

        assertThatThrownBy(() -> Wire.decode(bytes))
                .isInstanceOf(WireException.class)
                .hasMessage("the version of the format must be 7, not 3, at byte 0: "
                        + "this server runs an older or a newer flip");
    }

    @Test
    void aStateOfALaterFormatIsRefusedByName() {
        byte[] bytes = Wire.encodeState(Samples.persistentState());
        assertThat(Wire.isStateOfOtherVersion(bytes)).isFalse();
        assertThat(Wire.isStateOfOtherVersion(new byte[0])).isFalse();

        bytes[0] = 9;

        assertThat(Wire.isStateOfOtherVersion(bytes)).isTrue();
        assertThatThrownBy(() -> Wire.decodeState(bytes))
                .hasMessage("the version of the format must be 8, not 9, at byte 0: "
                        + "this server runs an older or a newer flip");
    }

    @Test
    void unsortedNamesOfHeldDataAreRefused() {
        byte[] bytes = Wire.encodeState(Samples.persistentState());
        String text = new String(bytes, ISO_8859_1);
        bytes[text.lastIndexOf("192.168.0.2") + 10] = '1';

        assertThatThrownBy(() -> Wire.decodeState(bytes)).hasMessageContaining("data must be sorted, each there once");
    }

    @Test
    void ofAKindFromALaterVersionOnlyTheHeaderIsRead() throws WireException {
        byte[] bytes = Arrays.copyOf(ping(), ping().length + 3);
        bytes[1] = 99;

        assertThat(Wire.decode(bytes)).isEqualTo(new Message(Samples.header(), new Message.Unknown(99)));
    }

    @Test
    void whatALaterVersionAddsIsSkipped() throws WireException {
        for (Message message : Samples.messages().values()) {
            byte[] bytes = Wire.encode(message);
            int headerEnd = 3 + bytes[2];
            byte[] more = Bytes.concat(
                    Arrays.copyOf(bytes, headerEnd),
                    new byte[] {1, 2, 3},
                    Arrays.copyOfRange(bytes, headerEnd, bytes.length),
                    new byte[] {4, 5});
            more[2] = (byte) (more[2] + 3);

            assertThat(Wire.decode(more)).isEqualTo(message);
        }
        byte[] state = Wire.encodeState(Samples.persistentState());
        assertThat(Wire.decodeState(Arrays.copyOf(state, state.length + 3))).isEqualTo(Samples.persistentState());
    }

    @Test
    void anUnknownSectionOfAViewIsWrittenAsItWasRead() throws WireException {
        byte[] bytes = chosen(Samples.extended(Samples.view(), 1));
        bytes[bytes.length - 1] = 42;

        assertThat(Wire.encode(Wire.decode(bytes))).isEqualTo(bytes).endsWith(99, 2, 7, 42);
    }

    @ParameterizedTest
    @CsvSource({"2, must be sorted", "6, longer than its content"})
    void aViewHasOnlyOneEncoding(byte tag, String error) {
        byte[] bytes = chosen(Samples.extended(Samples.view(), 1));
        bytes[bytes.length - 4] = tag;

        assertThatThrownBy(() -> Wire.decode(bytes)).hasMessageContaining(error);
    }

    @Test
    void aMarkOfALaterVersionIsSkipped() throws WireException {
        byte[] bytes = ping();
        byte[] more = Bytes.concat(
                Arrays.copyOf(bytes, 4), new byte[] {(byte) 0x80, 0x40}, Arrays.copyOfRange(bytes, 4, bytes.length));
        more[2] = (byte) (more[2] + 2);
        more[3] |= (byte) 0x80;

        assertThat(Wire.decode(more)).isEqualTo(Wire.decode(bytes));
    }

    @Test
    void aHeaderLongerThanItsMessageIsRefused() {
        byte[] bytes = ping();
        bytes[2]++;

        assertThatThrownBy(() -> Wire.decode(bytes)).hasMessage("a header has at most 61 bytes, not 62, at byte 2");
    }

    @Test
    void aRelayWithinARelayIsRefused() {
        byte[] bytes = sample("relay");
        int inner = new String(bytes, ISO_8859_1).lastIndexOf("\u0002\u0004flip") - 2;
        assertThat(inner).isPositive();
        bytes[inner] = 2;

        assertThatThrownBy(() -> Wire.decode(bytes))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("a ping or an ack, must be 0 to 1, not 2");
    }

    @Test
    void aNumberWithALeadingZeroIsRefused() {
        WireReader reader = reader(new byte[] {(byte) 0x85, 0});

        assertThatThrownBy(() -> reader.number("the epoch"))
                .hasMessage("the epoch must be encoded without a leading zero, at byte 0");
    }

    @Test
    void aNumberOfMoreThanSixtyFourBitsIsRefused() {
        byte[] bytes = new byte[11];
        Arrays.fill(bytes, (byte) 0xff);
        bytes[9] = 2;

        assertThatThrownBy(() -> reader(bytes).number("the epoch")).hasMessage("the epoch must fit 64 bits, at byte 0");
    }

    @Test
    void textThatIsNoUtf8IsRefused() {
        byte[] overlong = {2, (byte) 0xc0, (byte) 0x80};

        assertThatThrownBy(() -> reader(overlong).text("a name", 9)).hasMessage("a name must be UTF-8, at byte 1");
    }

    @Test
    void unsortedServerStatesAreRefused() {
        byte[] bytes = sample("chosen");
        String text = new String(bytes, ISO_8859_1);
        bytes[text.indexOf("\u0005flip1") + 1] = 'a';

        assertThatThrownBy(() -> Wire.decode(bytes))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("server states must be sorted, each there once");
    }

    @Test
    void everyReasonHasItsNumber() throws WireException {
        assertThat(Vote.Reason.values())
                .extracting(Vote.Reason::name)
                .startsWith(
                        "REACHED",
                        "GRANTED",
                        "STARTED",
                        "NOT_REACHED",
                        "NOT_FITTING",
                        "SELF",
                        "CONFIGURATION",
                        "FORMING",
                        "NOT_ASKED");

        for (Vote.Reason reason : Vote.Reason.values()) {
            Message message = new Message(
                    Samples.header(),
                    new Message.Promised(
                            Samples.ROUND,
                            Ballot.ZERO,
                            View.NONE,
                            View.NONE,
                            ImmutableList.of(new Vote.Opposed(reason))));

            assertThat(Wire.decode(Wire.encode(message))).isEqualTo(message);
        }
    }

    @Test
    void aRoundWithTooManyChangesIsRefused() {
        Round round = Samples.ROUND;
        Change change = new Change.Form(new ConfigVersion(1, 1));
        ImmutableList<Change> most = ImmutableList.copyOf(Collections.nCopies(Message.Prepare.MAX_CHANGES, change));
        ImmutableList<Change> more =
                ImmutableList.<Change>builder().addAll(most).add(change).build();

        assertThat(new Message.Prepare(round, most).changes()).hasSize(64);
        assertThatThrownBy(() -> new Message.Prepare(round, more)).hasMessage("a round has at most 64 changes, not 65");
    }

    @Test
    void aTextThatIsNoUnicodeIsNotEncoded() {
        Message message =
                new Message(Samples.header(), new Message.ConfigurationOffered(new ConfigVersion(1, 2), "\ud800"));

        assertThatThrownBy(() -> Wire.encode(message))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("surrogate");
    }

    @Test
    void countingOnFromANumberInAMessageNeverOverflows() throws WireException {
        WireWriter out = new WireWriter();
        out.number(Message.MAX_NUMBER);
        out.number(Message.MAX_NUMBER + 1);
        out.number(-1);
        WireReader reader = reader(out.toBytes());

        assertThat(reader.number("the epoch")).isEqualTo(1L << 62);
        assertThatThrownBy(() -> reader.number("the epoch"))
                .hasMessage("the epoch must be 0 to 4611686018427387904, not 4611686018427387905, at byte 9");
        assertThatThrownBy(() -> reader.number("the epoch")).hasMessageContaining("not 18446744073709551615");
    }

    @Test
    void aDurationLongerThanAnyConfiguredOneIsRefused() throws WireException {
        WireWriter out = new WireWriter();
        out.duration(WireReader.MAX_DURATION);
        out.duration(WireReader.MAX_DURATION.plusNanos(1));
        WireReader reader = reader(out.toBytes());

        assertThat(reader.duration("a grant's length")).isEqualTo(WireReader.MAX_DURATION);
        assertThatThrownBy(() -> reader.duration("a grant's length"))
                .hasMessageStartingWith("a grant's length must be at most 365 days");
    }

    /** With such a quorum, a lease would need no grant, or more grants than there are voters. */
    @Test
    void anImpossibleQuorumIsRefused() {
        for (int quorum : new int[] {0, 1, 3}) {
            View view = withQuorum(Samples.view(), quorum);

            assertThatThrownBy(() -> Wire.decode(chosen(view)))
                    .isInstanceOf(WireException.class)
                    .hasMessageContaining("a view's quorum must be 2 to 2, a majority of its voters, not " + quorum);
        }
    }

    @Test
    void aViewWithoutAClusterIsEmpty() throws WireException {
        View view = withQuorum(View.NONE, 1);

        assertThat(Wire.decode(chosen(View.NONE)).body()).isEqualTo(new Message.Chosen(View.NONE));
        assertThatThrownBy(() -> Wire.decode(chosen(view)))
                .isInstanceOf(WireException.class)
                .hasMessageContaining("a view without a cluster id must be empty");
    }

    private static View withQuorum(View view, int quorum) {
        return new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                quorum,
                view.serverStates(),
                view.exclusions());
    }

    private static byte[] chosen(View view) {
        return Wire.encode(new Message(Samples.header(), new Message.Chosen(view)));
    }

    private static WireReader reader(byte[] bytes) {
        return new WireReader(bytes, Message.MAX_NUMBER);
    }

    private static byte[] sample(String name) {
        return Wire.encode(requireNonNull(Samples.messages().get(name)));
    }

    private static byte[] ping() {
        return Wire.encode(new Message(Samples.header(), new Message.Ping()));
    }
}
