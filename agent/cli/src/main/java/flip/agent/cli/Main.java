package flip.agent.cli;

import flip.agent.AgentMain;
import flip.agent.cli.agent.AgentArguments;
import flip.agent.cli.status.StatusTable;
import flip.agent.os.TextSanitizer;
import flip.agent.telemetry.Logging;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The entry point of the jar, which either starts the agent or passes the arguments on to {@link Commands}. The usual
 * command line of the agent is recognized by {@link AgentArguments}, because setting up the full parser would delay the
 * agent's start.
 */
public final class Main {
    private Main() {}

    /** Runs one command. */
    public static void main(String[] arguments) {
        try {
            if (List.of(arguments).contains("release")) { // Besides the agent, only this command logs.
                Logging.startBlocking();
            }
            Optional<AgentArguments> agent = AgentArguments.parse(arguments);
            System.exit(
                    agent.isPresent()
                            ? runAgent(agent.get().config(), agent.get().id())
                            : Commands.run(arguments, Main::runAgent));
        } catch (RuntimeException | Error e) {
            // Other threads would keep the process alive for ever.
            System.err.print(TextSanitizer.printableTrace(e));
            System.exit(AgentMain.INTERNAL_ERROR);
        }
    }

    private static int runAgent(Path config, Optional<String> id) {
        return AgentMain.run(config, id, report -> StatusTable.plainText(report));
    }
}
