package flip.agent.driver;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Data that one driver holds, and the callbacks for their loss. */
final class DriverHoldings {
    /** By system and datum, because the leases of thousands of systems may end one after the other. */
    private final Table<String, String, Consumer<String>> held = HashBasedTable.create();

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns the outcome of a run from the driver's answer, and records whether the datum is held now. */
    RunOutcome outcome(Run run, DriverMessage.Answer answer, long begunNanos, Consumer<String> lost) {
        Duration took = Duration.ofNanos(System.nanoTime() - begunNanos);
        if (!answer.ok()) {
            String reason = DriverMessage.shown(answer.rest());
            if (answer.verdict() == DriverMessage.Verdict.NOT_ASKED) {
                return new RunOutcome.NotStarted(reason);
            }
            return answer.verdict() == DriverMessage.Verdict.UNLEASED && run.verb() == Verb.ALIVE
                    ? new RunOutcome.Unleased(took, reason)
                    : new RunOutcome.Failed(took, reason);
        }
        switch (run.verb()) {
            case ALIVE, LINGER -> held.put(run.system(), run.datum(), lost);
            case DOWN -> held.remove(run.system(), run.datum());
        }
        return new RunOutcome.Succeeded(took);
    }

    /** Takes a message about held data. Returns false if the message is about something else. */
    boolean handle(DriverMessage driverMessage) {
        if (driverMessage instanceof DriverMessage.Released released) {
            systemLost(released.system());
        } else if (driverMessage instanceof DriverMessage.Unreleased unreleased) {
            lost(
                    unreleased.system(),
                    unreleased.datum(),
                    "its lease has ended, and releasing it failed: " + DriverMessage.shown(unreleased.reason()));
            // The other data of the system were released, or follow in messages of their own.
            systemLost(unreleased.system());

        } else {
            return false;
        }
        return true;
    }

    private void systemLost(String system) {
        List.copyOf(held.row(system).keySet())
                .forEach(datum -> lost(system, datum, "its lease has ended, and the driver has released it"));
    }

    private void lost(String system, String datum, String reason) {
        Optional.ofNullable(held.remove(system, datum)).ifPresent(callback -> callback.accept(reason));
    }

    void allLost(String reason) {
        List<Consumer<String>> lost = List.copyOf(held.values());
        held.clear();
        lost.forEach(callback -> callback.accept(reason));
    }

    /** Drops all callbacks. */
    void forget() {
        held.clear();
    }
}
