package flip.agent.config.host;

import flip.agent.os.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Folder of the system for the persistent state, and whether this server may use it.
 *
 * @param path of the folder, even if it does not exist
 * @param system answers questions about the file system
 */
record SystemDataDir(Path path, FileSystemProbe system) {

    /** Questions about a folder. */
    interface FileSystemProbe {
        boolean exists(Path folder);

        boolean isWritable(Path folder);

        boolean isReadOnly(Path folder);

        /** Tells whether the folder belongs to the user of this process. */
        boolean isOurs(Path folder);
    }

    SystemDataDir(Path path) {
        this(path, new OfHost());
    }

    /**
     * Tells whether this server uses the folder. A read-only folder counts, too, and the server then does not start.
     * With another folder, the server would get a new identity, and lose it again after the repair.
     */
    boolean isUsed() {
        Path there = path;
        while (!system.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        return system.isWritable(there) || system.isReadOnly(there) || (there.equals(path) && system.isOurs(there));
    }

    private record OfHost() implements FileSystemProbe {
        @Override
        public boolean exists(Path folder) {
            return Files.exists(folder);
        }

        @Override
        public boolean isWritable(Path folder) {
            return Files.isWritable(folder);
        }

        @Override
        public boolean isReadOnly(Path folder) {
            try {
                return Files.getFileStore(folder).isReadOnly();
            } catch (IOException e) {
                return false; // The code that writes there reports the error.
            }
        }

        @Override
        public boolean isOurs(Path folder) {
            Optional<Integer> us = FileAccess.owner(Path.of("/proc/self"));
            return us.isPresent() && us.equals(FileAccess.owner(folder));
        }
    }
}
