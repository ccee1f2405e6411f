package flip.systems.scripts;

import flip.systems.event.RunOutcome;
import java.time.Duration;

/** What the script helper tells its agent about one item, by the number that {@link ItemOrder} explains. */
public sealed interface ItemReport {
    long item();

    /** The script that the agent has asked for has started. */
    record Launched(long item) implements ItemReport {}

    /** A script of the item has printed a line. */
    record Said(long item, String script, String text) implements ItemReport {}

    /** The run that the agent has asked for has ended. */
    record Ended(long item, RunOutcome outcome) implements ItemReport {}

    /** The lease has ended, so the helper starts {@code down} without a request. */
    record Stopping(long item) implements ItemReport {}

    /** Such a {@code down} has succeeded before the agent has asked for one. */
    record Stopped(long item, Duration took) implements ItemReport {}

    /** The helper has forgotten the item, and runs none of its scripts. */
    record Dropped(long item) implements ItemReport {}
}
