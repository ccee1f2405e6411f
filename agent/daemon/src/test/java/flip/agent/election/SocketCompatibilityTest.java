package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import flip.agent.compatibility.JsonFacts;
import flip.agent.compatibility.Release;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.systems.election.ClientEvent;
import flip.systems.election.ClientRequest;
import flip.systems.election.Leader;
import flip.systems.election.ResignReason;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A client that was written for a release still works on the election socket. */
class SocketCompatibilityTest {
    private static final ImmutableMap<String, ClientRequest> REQUESTS = ImmutableMap.of(
            "join", new ClientRequest.Join(1, "/db", "web1", "10.0.0.1:5432", Duration.ofMillis(2500)),
            "join with defaults", new ClientRequest.Join(2, "/db", "", "", Duration.ofSeconds(10)),
            "resume",
                    new ClientRequest.Join(
                            5,
                            "/db",
                            "",
                            "",
                            Duration.ofSeconds(10),
                            Duration.ofMillis(1500),
                            Wire.digest("s3cret") | 1,
                            7_000_001,
                            true),
            "watch", new ClientRequest.Watch(3, "/db"),
            "leave", new ClientRequest.Leave(1),
            "ping", new ClientRequest.Ping(4));

    private static final ImmutableMap<String, ClientEvent> EVENTS = ImmutableMap.<String, ClientEvent>builder()
            .putAll(ImmutableMap.of(
                    "selected", new ClientEvent.Selected(1, 7_000_001),
                    "changed",
                            new ClientEvent.Changed(
                                    1, Optional.of(new Leader("web1", "10.0.0.1:5432", new ServerId("a"), 7_000_001))),
                    "vacant", new ClientEvent.Changed(1, Optional.empty()),
                    "left", new ClientEvent.Left(1),
                    "permit", new ClientEvent.Permit(4),
                    "no quorum", new ClientEvent.Wait(4, ClientEvent.WaitReason.NO_QUORUM),
                    "not up", new ClientEvent.Wait(4, ClientEvent.WaitReason.NOT_UP),
                    "drained", new ClientEvent.Wait(4, ClientEvent.WaitReason.DRAINED),
                    "invalid", new ClientEvent.Refused(1, ClientEvent.Refusal.BAD_PATH, 128),
                    "limit", new ClientEvent.Refused(1, ClientEvent.Refusal.TOO_MANY_REFS, 1000)))
            .put("lost", new ClientEvent.Refused(1, ClientEvent.Refusal.LOST, 0))
            .put("resign", new ClientEvent.Resign(1, ResignReason.DRAINED))
            .put("resigned", new ClientEvent.Wait(4, ClientEvent.WaitReason.RESIGNED))
            .buildOrThrow();

    @Test
    void eachRequestHasItsMeaning() throws Exception {
        for (Release.Sample<ClientRequest> sample : Release.samples("election-requests.txt", REQUESTS)) {
            assertThat(RequestParser.parse(sample.text().getBytes(UTF_8), process -> {}))
                    .isEqualTo(sample.meaning());
        }

        assertThat(REQUESTS.values())
                .<Class<?>>map(Object::getClass)
                .contains(ClientRequest.class.getPermittedSubclasses());
    }

    @Test
    void eachEventHasItsMembers() {
        for (Release.Sample<ClientEvent> sample : Release.samples("election-events.txt", EVENTS)) {
            JsonFacts.assertIncludes(new String(EventEncoder.encode(sample.meaning()), UTF_8), sample.text());
        }

        assertThat(EVENTS.values())
                .<Class<?>>map(Object::getClass)
                .contains(ClientEvent.class.getPermittedSubclasses());
    }
}
