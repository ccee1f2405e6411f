package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.election.ClientEvent;
import flip.systems.election.Leader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Events for a program that does not read. */
class EventWriterTest {
    @Test
    void waitingChangesMergeAndEachRefKeepsItsOrder() throws IOException {
        Pipe pipe = Pipe.open();
        try (Pipe.SinkChannel sink = pipe.sink();
                Pipe.SourceChannel source = pipe.source()) {
            sink.configureBlocking(false);
            source.configureBlocking(false);
            EventWriter writer = new EventWriter(sink);
            while (!writer.isBlocked()) {
                writer.add(" ".repeat(1000).getBytes(UTF_8));
            }

            for (int token = 1; token <= 100; token++) {
                writer.add(changed(1, token));
                writer.add(changed(2, token));
            }
            writer.add(new ClientEvent.Selected(1, 100));
            writer.add(new ClientEvent.Left(2));
            writer.add(new ClientEvent.Permit(1));

            ByteBuffer read = ByteBuffer.allocate(2 << 20);
            while (source.read(read) > 0) {
                writer.flush();
            }
            assertThat(UTF_8.decode(read.flip()).toString().stripLeading())
                    .isEqualTo(lines(
                            changed(2, 100),
                            new ClientEvent.Left(2),
                            new ClientEvent.Permit(1),
                            changed(1, 100),
                            new ClientEvent.Selected(1, 100)));
            assertThat(writer.unreadBytes()).isZero();
        }
    }

    private static ClientEvent changed(long ref, long token) {
        return new ClientEvent.Changed(ref, Optional.of(new Leader("", "", NodeStates.A, token)));
    }

    private static String lines(ClientEvent... events) {
        return Stream.of(events)
                .map(it -> new String(EventEncoder.encode(it), UTF_8))
                .collect(Collectors.joining());
    }
}
