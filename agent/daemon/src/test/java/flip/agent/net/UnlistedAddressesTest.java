package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses of servers that the roster in force does not have. */
class UnlistedAddressesTest {
    private static final ServerId X = new ServerId("x");
    private static final InetSocketAddress HERE = at(1);
    private static final InetSocketAddress THERE = at(2);

    /** Sequence number that this process has sent. */
    private static final long SAID = 1000;

    private final UnlistedAddresses unlistedAddresses = new UnlistedAddresses();

    private static InetSocketAddress at(int host) {
        return new InetSocketAddress(InetAddresses.forString("10.0.0." + host), 7);
    }

    /** A message with this sender, sequence number and echo. */
    static Message message(ServerId sender, long stamp, long echo, Message.Body body) {
        Header header = new Header(
                sender,
                1,
                1,
                stamp,
                echo,
                1,
                1,
                1,
                1,
                new ConfigVersion(1, 1),
                Header.Wants.UP,
                false,
                ImmutableSet.of(),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
        return new Message(header, body);
    }

    private static Message ping(long stamp, long echo) {
        return message(X, stamp, echo, new Message.Ping());
    }

    private void say(long stamp) {
        unlistedAddresses.sent(message(new ServerId("a"), stamp, 0, new Message.Ping()));
    }

    @Test
    void aServerThatWasNeverHeardHasNoAddress() {
        assertThat(unlistedAddresses.of(X)).isEmpty();
    }

    @Test
    void aServerIsAnsweredWhereItsMessageCameFromEvenIfItHasHeardNothing() {
        unlistedAddresses.received(HERE, ping(5, 0));

        assertThat(unlistedAddresses.of(X)).contains(HERE);
    }

    @Test
    void aServerWithANewAddressIsAnsweredThere() {
        say(SAID);
        unlistedAddresses.received(HERE, ping(5, SAID));

        unlistedAddresses.received(THERE, ping(6, SAID));

        assertThat(unlistedAddresses.of(X)).contains(THERE);
    }

    @Test
    void aReplayedMessageDoesNotChangeTheAddress() {
        say(SAID);
        say(SAID + 1);
        unlistedAddresses.received(HERE, ping(5, SAID));
        unlistedAddresses.received(HERE, ping(6, SAID + 1));

        unlistedAddresses.received(THERE, ping(5, SAID));
        unlistedAddresses.received(THERE, ping(6, SAID + 1));

        assertThat(unlistedAddresses.of(X)).contains(HERE);
    }

    /** Recorded in an earlier run of the sender, or of this server. No number says which run was later. */
    @Test
    void aMessageReplayedFromAnEarlierRunDoesNotChangeTheAddress() {
        say(SAID);
        unlistedAddresses.received(HERE, ping(5, SAID));

        unlistedAddresses.received(THERE, ping(Long.MAX_VALUE, SAID - 1));
        unlistedAddresses.received(THERE, ping(Long.MAX_VALUE, SAID + 1));
        unlistedAddresses.received(THERE, ping(Long.MAX_VALUE, 0));

        assertThat(unlistedAddresses.of(X)).contains(HERE);
    }

    @Test
    void aServerThatHasHeardThisProcessReplacesAReplayedMessage() {
        unlistedAddresses.received(THERE, ping(Long.MAX_VALUE, 0));
        say(SAID);

        unlistedAddresses.received(HERE, ping(5, SAID));

        assertThat(unlistedAddresses.of(X)).contains(HERE);
    }

    @Test
    void aLastWillDoesNotChangeTheAddress() {
        say(SAID);
        unlistedAddresses.received(HERE, ping(5, SAID));

        unlistedAddresses.received(THERE, message(X, 6, SAID, new Message.LastWill()));

        assertThat(unlistedAddresses.of(X)).contains(HERE);
    }

    @Test
    void aRemovedServerKeepsItsAddressUntilItSendsFromAnother() {
        say(SAID);
        unlistedAddresses.removed(X, HERE);
        unlistedAddresses.received(THERE, ping(5, 0));
        assertThat(unlistedAddresses.of(X)).contains(HERE);

        unlistedAddresses.received(THERE, ping(6, SAID));

        assertThat(unlistedAddresses.of(X)).contains(THERE);
    }

    /** The message may be a recorded one, or a fresh one that a stranger has held back. */
    @ParameterizedTest
    @ValueSource(longs = {0, SAID})
    void anAddressFromAMessageGetsFewAnswersUntilTheNextMessage(long echo) {
        say(SAID);
        unlistedAddresses.received(THERE, ping(5, echo));
        assertThat(delivered(100)).isEqualTo(UnlistedAddresses.MAX_ANSWERS);

        unlistedAddresses.received(THERE, ping(6, echo));

        assertThat(delivered(100)).isEqualTo(UnlistedAddresses.MAX_ANSWERS);
    }

    @Test
    void onlyTheAddressFromTheRosterGetsMessagesWithoutEnd() {
        say(SAID);
        unlistedAddresses.removed(X, HERE);
        unlistedAddresses.received(HERE, ping(5, SAID));
        assertThat(delivered(100)).isEqualTo(100);

        unlistedAddresses.received(THERE, ping(6, SAID));

        assertThat(delivered(100)).isEqualTo(UnlistedAddresses.MAX_ANSWERS);
    }

    /** Sends so many messages, and counts those that had an address. */
    private int delivered(int messages) {
        int delivered = 0;
        for (int number = 0; number < messages; number++) {
            delivered += unlistedAddresses.of(X).isPresent() ? 1 : 0;
            unlistedAddresses.sentTo(X);
        }
        return delivered;
    }

    @Test
    void aServerInTheRosterIsForgotten() {
        unlistedAddresses.received(HERE, ping(5, 0));

        unlistedAddresses.forget(Roster.of(List.of(new Server(X, "10.0.0.9", 7, Server.LAST, true))));

        assertThat(unlistedAddresses.of(X)).isEmpty();
    }

    @Test
    void theServersHeardLastAreKept() {
        unlistedAddresses.received(HERE, ping(1, 0));
        ServerId silent = new ServerId("silent");
        unlistedAddresses.received(HERE, message(silent, 1, 0, new Message.Ping()));
        for (int other = 0; other < UnlistedAddresses.MAX_SERVERS - 1; other++) {
            unlistedAddresses.received(HERE, ping(2 + other, 0));
            unlistedAddresses.received(HERE, message(new ServerId("other" + other), 1, 0, new Message.Ping()));
        }

        assertThat(unlistedAddresses.of(silent)).isEmpty();
        assertThat(unlistedAddresses.of(X)).isPresent();
        assertThat(unlistedAddresses.of(new ServerId("other0"))).isPresent();
    }
}
