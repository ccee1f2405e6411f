package flip.agent.telemetry;

import flip.agent.control.command.SideFiles;
import flip.agent.fuzz.Folder;
import flip.agent.script.ProgramAllowlist;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/** Fuzz test: the small files of data_dir may have any content, and the agent says so or goes on. */
public final class FilesFuzz {
    private FilesFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        try (Folder folder = new Folder()) {
            for (String name : List.of("keys", "programs", "events")) {
                Files.write(folder.path().resolve(name), input);
            }
            ProgramAllowlist.notedDirs(folder.path());
            SideFiles.read(folder.path());
            try (EventJournal events = new EventJournal(folder.path())) {
                events.after(0);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
