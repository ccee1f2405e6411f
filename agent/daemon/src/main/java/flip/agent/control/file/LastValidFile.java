package flip.agent.control.file;

import flip.agent.api.EventCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.json.TextFile;
import flip.agent.config.value.Settings;
import flip.agent.disk.AgentPaths;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.disk.StateFile;
import flip.agent.telemetry.Events;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A copy of the last file without errors that an agent has read. A file that is no JSON tells neither key nor folders.
 * So a member takes those from the copy, and still starts. The copy may have the key, and is as private as the rest of
 * {@code data_dir}.
 */
public final class LastValidFile {
    private LastValidFile() {}

    private static SideFile in(Path dataDir) {
        return new SideFile(dataDir.resolve("last-valid.json"));
    }

    /** Copies the file, unless it has errors now. A failure is only logged. */
    public static void update(Path config, Settings running) {
        try {
            String text = TextFile.read(config);
            SideFile copy = in(running.dataDir());
            LocalIdSource self = new LocalIdSource.Named(running.self().value());
            if (!copy.read().equals(Optional.of(text))
                    && ConfigurationFile.read(text, config, self, false) instanceof ReadResult.Accepted accepted
                    && accepted.settings().dataDir().equals(running.dataDir())) {
                copy.write(text);
            }
        } catch (TextFile.UnreadableFileException | DataDirException e) {
            Events.of(EventCode.FILE_FAILED)
                    .publish(
                            "cannot save a copy of {}, with which the agent could start if that file is"
                                    + " broken later: {}",
                            config,
                            e.getMessage());
        }
    }

    /**
     * Returns the copies of the agents that were started with a file. Several may share one.
     *
     * @param notesDir where the agents have noted their folders
     */
    public static List<String> find(Path notesDir, Path config) throws IOException {
        List<String> copies = new ArrayList<>();
        for (AgentPaths agent : AgentPaths.find(notesDir, config)) {
            if (StateFile.isPrivate(agent.dataDir())) {
                in(agent.dataDir()).read().ifPresent(copies::add);
            }
        }
        return copies;
    }
}
