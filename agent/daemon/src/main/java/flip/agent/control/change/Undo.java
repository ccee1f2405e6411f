package flip.agent.control.change;

/** How an operator takes a change back. */
public sealed interface Undo {
    /** No single command does. */
    record None() implements Undo {}

    /** This command line does. */
    record Command(String line) implements Undo {}

    /** The former configuration is applied again. The agent keeps it in a file for that. */
    record FormerConfiguration() implements Undo {}
}
