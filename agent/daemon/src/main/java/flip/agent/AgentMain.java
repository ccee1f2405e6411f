package flip.agent;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.DefaultPaths;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.control.file.LastValidFile;
import flip.agent.disk.DataDirException;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.agent.os.Signals;
import flip.agent.os.TextSanitizer;
import flip.agent.telemetry.Logging;
import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Entry point of the daemon: reads the settings, starts the log, and runs the agent. */
public final class AgentMain {
    /** Exit code of a process that has met a bug. */
    public static final int INTERNAL_ERROR = Agent.BROKEN;

    private AgentMain() {}

    /**
     * Runs an agent to its end. Nothing may be logged before the settings of the log are known.
     *
     * @param id of this server, if the command line names it
     * @return exit code for the process
     */
    public static int run(Path config, Optional<String> id) {
        ReadResult readResult = readSettings(config, LocalIdSource.of(id));
        if (readResult instanceof ReadResult.Accepted accepted) {
            Logging.startAsync(accepted.settings());
            try {
                Agent agent = new Agent(config, accepted.settings());
                Signals.on("TERM", agent::leave);
                Signals.on("INT", agent::leave);
                if (!Signals.on("HUP", agent::reload)) {
                    LoggerFactory.getLogger("flip.agent")
                            .warn(
                                    "SIGHUP does not reload the file: the agent was started with the signal ignored, as by nohup; start it with setsid instead");
                }
                HeapMonitor heapMonitor = heapMonitor(config, accepted.settings(), agent);
                heapMonitor.start();
                return heapMonitor.exitCode(agent.run());
            } finally {
                Logging.stop();
            }
        }
        System.err.println(TextSanitizer.printableJson(readResult.report()));
        return Agent.CANNOT_START;
    }

    /** Reads the settings with which an agent starts. */
    static ReadResult readSettings(Path config, LocalIdSource self) {
        return ConfigurationFile.readAtStart(config, self, AgentMain::documentInForce, () -> formerTexts(config));
    }

    private static List<String> formerTexts(Path config) {
        try {
            return LastValidFile.find(DefaultPaths.notesDir(config), config);
        } catch (IOException e) {
            System.err.println(TextSanitizer.printable("cannot look for a former file: " + e.getMessage()));
            return List.of();
        }
    }

    private static Optional<String> documentInForce(Path dataDir) {
        try {
            if (StateFile.isPrivate(dataDir) && StateFile.peek(dataDir) instanceof StateFileContent.Payload payload) {
                PersistentState state = Wire.decodeState(payload.bytes());
                return Optional.of(state.configurationText())
                        .filter(text -> state.knownView().isFormed() && !text.isEmpty());
            }
        } catch (DataDirException | WireException e) {
            // The log has not started yet.
            System.err.println(TextSanitizer.printable("cannot read the state in " + dataDir + ": " + e.getMessage()));
        }
        return Optional.empty();
    }

    private static HeapMonitor heapMonitor(Path config, Settings settings, Agent agent) {
        String flip = System.getProperty("flip.home", "/usr") + "/bin/flip";
        return new HeapMonitor(
                List.of(
                        flip,
                        "release",
                        "-c",
                        config.toString(),
                        "-n",
                        settings.self().value()),
                agent::leave);
    }
}
