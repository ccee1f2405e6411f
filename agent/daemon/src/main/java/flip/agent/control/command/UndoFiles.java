package flip.agent.control.command;

import flip.agent.config.ConfigEdit;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.os.ShellQuoting;
import flip.agent.os.TextSanitizer;
import java.nio.file.Path;

/** The configurations from before the latest changes that were made on this server. */
record UndoFiles(Path dataDir) {
    private static final int MAX_FILES = 10;

    /** The command that brings back the configuration of that revision. */
    String command(long revision) {
        return ShellQuoting.line(
                "flip", "apply", file(revision).path().toAbsolutePath().toString());
    }

    /** Keeps a configuration for that command, and deletes the oldest. */
    void keep(long revision, String text) throws DataDirException {
        file(revision).write(TextSanitizer.printableJson(new ConfigEdit(text).text()));
        file(revision).keepNewest("undo-*.json", MAX_FILES);
    }

    private SideFile file(long revision) {
        return new SideFile(dataDir.resolve("undo-" + revision + ".json"));
    }
}
