package flip.agent.control.command;

import flip.agent.config.edit.ConfigEdit;
import flip.agent.control.change.Undo;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.os.ShellQuoting;
import flip.agent.os.TextSanitizer;
import flip.agent.runtime.ClusterAccess.Agreed;
import java.nio.file.Path;

/** The configurations from before the latest changes that were made on this server. */
record UndoFiles(Path dataDir) {
    private static final int MAX_FILES = 10;

    /** Returns the field {@code undo} of an answer. Writes the file that its command needs, and deletes the oldest. */
    String command(Undo undo, Agreed before) {
        if (!(undo instanceof Undo.FormerConfiguration)) {
            return undo instanceof Undo.Command command ? command.line() : "";
        }
        SideFile file = new SideFile(dataDir.resolve("undo-" + before.revision() + ".json"));
        try {
            file.write(TextSanitizer.printableJson(new ConfigEdit(before.text()).text()));
            file.keepNewest("undo-*.json", MAX_FILES);
        } catch (DataDirException e) {
            return "none, as the previous configuration could not be saved: " + e.getMessage();
        }
        return ShellQuoting.line("flip", "apply", file.path().toAbsolutePath().toString());
    }
}
