package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import com.google.gson.JsonParser;
import flip.agent.fuzz.Limits;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.WireException;
import flip.systems.election.ClientEvent;
import flip.systems.election.ElectionEvent;
import flip.systems.election.ElectionWorld;
import flip.systems.election.Elector;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import flip.systems.election.NodeState;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;
import flip.systems.election.Peer;
import java.time.Duration;

/** An elector in virtual time, with the connection 1. All that it says must be well-formed. */
final class FuzzElector implements ElectionWorld {
    private final Elector elector;
    private final NodeState node;
    private Moment now = new Moment(0);
    private boolean isAsked;
    private long term;

    FuzzElector(ServerId self, NodeState node) {
        this.node = node;
        elector = new Elector(self, this);
        elector.assumeNoEarlierPermits();
        step(new ElectionEvent.NodeChanged(node));
        step(new ElectionEvent.Connected(1, Peer.UNKNOWN));
        advance(Duration.ofSeconds(1));
    }

    /** Term of the last packet that was sent. */
    long term() {
        return term;
    }

    void step(ElectionEvent event) {
        elector.step(now, event);
        if (isAsked) {
            isAsked = false;
            step(new ElectionEvent.NodeAnswered(node));
        }
    }

    void advance(Duration time) {
        now = now.plus(time);
        step(new ElectionEvent.Ticked());
        Limits.tell(elector.status(now));
    }

    static void checkLine(byte[] line) {
        String text = new String(line, UTF_8);
        assertThat(text.indexOf("\n")).isEqualTo(text.length() - 1);
        assertThat(line.length).isLessThan(LineReader.MAX_LINE_BYTES);
        assertThat(JsonParser.parseString(text).getAsJsonObject().has("event")).isTrue();
    }

    @Override
    public void send(ServerId to, Packet packet) {
        term = packet.term();
        try {
            assertThat(PacketCodec.decode(PacketCodec.encode(packet))).isEqualTo(packet);
        } catch (WireException e) {
            throw new AssertionError(packet.toString(), e);
        }
    }

    @Override
    public void reply(long connection, ClientEvent event) {
        checkLine(EventEncoder.encode(event));
    }

    @Override
    public void close(long connection, EndReason reason) {}

    @Override
    public void askNode() {
        isAsked = true;
    }

    @Override
    public void awaitExit(long connection, Duration timeout) {}

    @Override
    public void longerPermitsEnded(View view) {}

    @Override
    public void leaderReturned() {}

    @Override
    public void resumed(String path, Leader leader) {}

    @Override
    public void requestView() {}

    @Override
    public void followedLocksChanged(ImmutableSortedSet<String> paths) {}

    @Override
    public void elected(String path, Leader leader) {}

    @Override
    public void deposed(String path, Leader leader, EndReason reason) {}
}
