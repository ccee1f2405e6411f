package flip.agent.cli;

import flip.agent.AgentMain;
import flip.agent.os.TextSanitizer;
import flip.agent.telemetry.Logging;
import java.util.List;
import java.util.Optional;

/** Entry point of the jar. Starts the agent, or passes a command on. */
public final class Main {
    private Main() {}

    /** Runs one command. */
    public static void main(String[] arguments) {
        try {
            if (List.of(arguments).contains("release")) { // The only other command that logs.
                Logging.startBlocking();
            }
            Optional<AgentArguments> agent = AgentArguments.parse(arguments);
            System.exit(
                    agent.isPresent()
                            ? AgentMain.run(agent.get().config(), agent.get().id())
                            : Commands.run(arguments, AgentMain::run));
        } catch (RuntimeException | Error e) {
            // Other threads would keep the process alive for ever.
            System.err.print(TextSanitizer.printableTrace(e));
            System.exit(AgentMain.INTERNAL_ERROR);
        }
    }
}
