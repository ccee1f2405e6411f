package flip.membership.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Change;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.Roster;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import flip.membership.protocol.WitnessState;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WireTest {
    private static final int SEEDS = 3_000;

    /** Bytes that fit one datagram, without those of the sealing. */
    private static final int DATAGRAM = 1_200 - 60;

    @Test
    void everyMessageIsDecodedAsItWas() throws WireException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Message message = new RandomMessages(seed).message(seed);

            byte[] bytes = Wire.encode(message);

            assertThat(Wire.decode(bytes)).as("seed %d", seed).isEqualTo(message);
        }
    }

    @Test
    void theSamplesHaveEveryKindOfMessageChangeAndVote() {
        Set<Class<?>> seen = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Message.Body body = new RandomMessages(seed).message(seed).body();
            seen.add(body.getClass());
            if (body instanceof Message.Prepare prepare) {
                prepare.changes().forEach(change -> seen.add(change.getClass()));
            }
            if (body instanceof Message.Promised promised) {
                promised.votes().forEach(vote -> seen.add(vote.getClass()));
            }
        }

        for (Class<?> kinds : List.of(Message.Body.class, Message.Report.class, Change.class, Vote.class)) {
            assertThat(seen)
                    .containsAll(Stream.of(kinds.getPermittedSubclasses())
                            .filter(Class::isRecord)
                            .toList());
        }
    }

    @Test
    void everyStateIsDecodedAsItWas() throws WireException {
        for (int seed = 0; seed < SEEDS; seed++) {
            PersistentState persistentState = new RandomMessages(seed).persistentState();

            byte[] bytes = Wire.encodeState(persistentState);

            assertThat(Wire.decodeState(bytes)).as("seed %d", seed).isEqualTo(persistentState);
        }
    }

    @Test
    void aTruncatedMessageIsRefused() {
        for (int seed = 0; seed < 100; seed++) {
            byte[] bytes = Wire.encode(new RandomMessages(seed).message(seed));
            for (int length = 0; length < bytes.length; length++) {
                byte[] part = Arrays.copyOf(bytes, length);

                assertThatThrownBy(() -> Wire.decode(part))
                        .as("seed %d cut at %d", seed, length)
                        .isInstanceOf(WireException.class);
            }
        }
    }

    @Test
    void aTruncatedStateIsRefused() {
        for (int seed = 0; seed < 30; seed++) {
            byte[] bytes = Wire.encodeState(new RandomMessages(seed).persistentState());
            for (int length = 0; length < bytes.length; length++) {
                byte[] part = Arrays.copyOf(bytes, length);

                assertThatThrownBy(() -> Wire.decodeState(part))
                        .as("seed %d cut at %d", seed, length)
                        .isInstanceOf(WireException.class);
            }
        }
    }

    @Test
    @Tag("extras")
    void aChangedByteIsRefusedOrMakesAMessage() {
        int accepted = 0;
        for (int seed = 0; seed < 60; seed++) {
            byte[] bytes = Wire.encode(new RandomMessages(seed).message(seed));
            SplittableRandom random = new SplittableRandom(seed);
            for (int at = 0; at < bytes.length; at++) {
                for (int bit = 0; bit < 9; bit++) {
                    byte[] changed = bytes.clone();
                    changed[at] ^= (byte) (bit < 8 ? 1 << bit : 1 + random.nextInt(255));
                    if (isAcceptedAsOneMessage(changed, "seed " + seed + " byte " + at)) {
                        accepted++;
                    }
                }
            }
        }
        assertThat(accepted).isPositive();
    }

    @Test
    void randomBytesAreRefusedOrMakeAMessage() {
        for (int seed = 0; seed < 20_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = new byte[random.nextInt(120)];
            random.nextBytes(bytes);
            if (bytes.length > 1) {
                bytes[0] = Wire.VERSION;
                bytes[1] = (byte) random.nextInt(20);
            }
            isAcceptedAsOneMessage(bytes, "seed " + seed);
        }
    }

    @Test
    void aRelayedProbeWithTheLongestIdsFitsOneDatagram() {
        Message ack = new Message(
                Samples.largest("sender"),
                new Message.Ack(-1, new LeaseGrant(Message.MAX_NUMBER, Message.MAX_NUMBER, WireReader.MAX_DURATION)));
        Message relayed = new Message(Samples.largest("relay"), new Message.Relay(Samples.longest("target"), ack));
        assertThat(Wire.encode(ack).length).isLessThan(DATAGRAM);
        assertThat(Wire.encode(relayed).length).isLessThanOrEqualTo(DATAGRAM);
    }

    @Test
    void aPlainPingIsSmall() {
        Message ping = new Message(Samples.header(), new Message.Ping());

        assertThat(Wire.encode(ping).length).isLessThan(80);
    }

    @Test
    void aViewThatIsAcceptedAndKnownIsWrittenOnce() {
        View view = Samples.view();
        Message.Promised both =
                new Message.Promised(Samples.ROUND, Samples.ROUND.ballot(), view, view, ImmutableList.of());
        Message.Promised one =
                new Message.Promised(Samples.ROUND, Samples.ROUND.ballot(), view, View.NONE, ImmutableList.of());

        assertThat(Wire.encode(new Message(Samples.header(), both)).length)
                .isLessThan(Wire.encode(new Message(Samples.header(), one)).length);
    }

    @Test
    void theLargestMessageFitsTheLimit() throws WireException {
        long most = Long.MAX_VALUE;
        ImmutableSortedMap.Builder<ServerId, ServerState> serverStates = ImmutableSortedMap.naturalOrder();
        for (int at = 0; at < View.MAX_SERVERS; at++) {
            serverStates.put(
                    Samples.longest("server" + at),
                    new ServerState(new Incarnation(-1, most), ServerState.State.OUT, true));
        }
        String name = "n".repeat(Wire.MAX_NAME_LENGTH - 4);
        ImmutableSortedSet.Builder<Exclusion> exclusions = ImmutableSortedSet.naturalOrder();
        for (int at = 0; at < View.MAX_EXCLUSIONS; at++) {
            exclusions.add(new Exclusion(Samples.longest("x"), name, name + at));
        }
        View view = new View(
                -1,
                most,
                most,
                new ConfigVersion(most, -1),
                WireReader.MAX_DURATION,
                View.MAX_SERVERS,
                serverStates.buildOrThrow(),
                exclusions.build());
        ImmutableList.Builder<PossibleHoldings.Part> parts = ImmutableList.builder();
        for (int part = 0; part < PossibleHoldings.MAX_PARTS; part++) {
            String text = part + "€".repeat(ClusterConfig.MAX_FILE - 1);
            parts.add(new PossibleHoldings.Part(text, ImmutableSortedMap.of()));
        }
        PersistentState persistentState = new PersistentState(
                1,
                most,
                -1,
                view,
                Samples.ROUND.ballot(),
                Samples.ROUND.ballot(),
                View.NONE,
                "€".repeat(ClusterConfig.MAX_FILE),
                "€".repeat(ClusterConfig.MAX_FILE),
                new PossibleHoldings(false, parts.build()),
                RecoveryOrder.NONE,
                WitnessState.INITIAL);

        byte[] bytes = Wire.encodeState(persistentState);

        int viewBytes = Wire.encode(new Message(Samples.header(), new Message.Chosen(view))).length;
        int idBytes = Roster.MAX_SERVERS * (1 + ServerId.MAX_BYTES);
        // The ids stand once with the conditions, and once among the vacant seats.
        assertThat(2 * (viewBytes + 2 * idBytes + ServerConditions.MAX_TOTAL_BYTES))
                .as("two views in a frame")
                .isLessThan(1 << 20);
        assertThat(bytes.length).isLessThan(Wire.MAX_STATE_BYTES);
        assertThat(Wire.decodeState(bytes)).isEqualTo(persistentState);
    }

    private static boolean isAcceptedAsOneMessage(byte[] bytes, String which) {
        Message message;
        try {
            message = Wire.decode(bytes);
        } catch (WireException e) {
            assertThat(e).as(which).hasMessageMatching("(?s).+, at byte \\d+.*");
            return false;
        } catch (RuntimeException e) {
            return fail(which + " is neither accepted nor refused", e);
        }
        try {
            assertThat(Wire.decode(Wire.encode(message))).as(which).isEqualTo(message);
        } catch (WireException e) {
            fail(which + " is accepted, but what it encodes to is not", e);
        }
        return true;
    }
}
