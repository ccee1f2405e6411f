package flip.agent.fuzz;

import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;

/**
 * Fuzz test: a server with the key of the cluster sends anything, true or false. No node stops because of that, sends
 * an unreadable message, writes a state with which it cannot start, or never comes to rest.
 */
public final class NodeFuzz {
    private static final List<Integer> FIRST_MILLIS = List.of(0, 20, 290, 330, 500, 800);
    private static final List<Integer> PAUSE_MILLIS = List.of(1, 2, 5, 20, 60, 300);
    private static final int MAX_STEPS = 40;

    private NodeFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Choices choices = new Choices(input);
        FuzzCluster fuzzCluster = new FuzzCluster(List.of("a", "b", "c"));
        MessageForger forger = new MessageForger(choices, fuzzCluster);
        boolean oneIsMissing = choices.once(4);
        for (FuzzNode fuzzNode : fuzzCluster.fuzzNodes()) {
            if (!(oneIsMissing && fuzzNode.id().value().equals("c"))) {
                fuzzNode.starts();
            }
        }
        fuzzCluster.passes(Duration.ofMillis(choices.of(FIRST_MILLIS)));
        for (int step = 0; step < MAX_STEPS && !choices.isOver(); step++) {
            happens(choices, fuzzCluster, forger);
        }
        fuzzCluster.fuzzNodes().forEach(fuzzNode -> fuzzNode.isCutOff(false));
        fuzzCluster.passes(Duration.ofMillis(400));
        fuzzCluster.fuzzNodes().forEach(fuzzNode -> fuzzNode.restarts(false));
        fuzzCluster.passes(Duration.ofMillis(150));
    }

    private static void happens(Choices choices, FuzzCluster fuzzCluster, MessageForger forger) {
        FuzzNode fuzzNode = choices.of(fuzzCluster.fuzzNodes());
        switch (choices.below(16)) {
            case 0, 1, 2 -> fuzzCluster.passes(Duration.ofMillis(choices.of(PAUSE_MILLIS)));
            case 3 -> fuzzNode.restarts(choices.once(3));
            case 4 -> fuzzNode.isCutOff(!fuzzNode.isCutOff());
            case 5 -> fuzzNode.scriptsFail(choices.once(2));
            case 6 ->
                fuzzNode.step(
                        switch (choices.below(3)) {
                            case 0 -> new Event.ClockJumped();
                            case 1 -> new Event.Propose(choices.below(3), choices.of(FuzzTexts.ALL));
                            default -> new Event.Leave();
                        });
            default -> {
                ServerId sender = new ServerId(choices.of(List.of("a", "b", "c", "d", "e")));
                lie(fuzzNode, forger.message(fuzzNode, sender));
            }
        }
    }

    /** Passes a message through bytes, as the network would. A message that cannot be decoded does not arrive. */
    private static void lie(FuzzNode fuzzNode, Message message) {
        Message read;
        try {
            read = Wire.decode(Wire.encode(message));
        } catch (WireException e) {
            return;
        }
        fuzzNode.received(read);
        fuzzNode.isLookedAt();
    }
}
