package flip.agent.election;

import flip.agent.fuzz.Limits;
import flip.systems.election.ElectionEvent;
import flip.systems.election.ElectionLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.Optional;

/** Fuzz test: nothing that a program writes to the election socket breaks the elector. */
public final class LinesFuzz {
    private static final int BYTES_EACH = 10_000;

    private LinesFuzz() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> converse(input));
    }

    private static void converse(byte[] input) {
        FuzzElector elector = new FuzzElector(NodeStates.A, NodeStates.up(NodeStates.A));
        LineReader reader = new LineReader(Channels.newChannel(new ByteArrayInputStream(input)));
        while (true) {
            try {
                Optional<byte[]> line = reader.read();
                if (line.isPresent()) {
                    elector.step(new ElectionEvent.Requested(1, RequestParser.parse(line.get(), process -> {})));
                }
            } catch (InvalidRequestException e) {
                FuzzElector.checkLine(EventEncoder.invalid(e));
            } catch (IOException e) {
                elector.advance(ElectionLimits.MIN_TTL);
                elector.step(new ElectionEvent.Disconnected(1));
                return;
            }
        }
    }
}
