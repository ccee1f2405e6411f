package flip.agent.control.command;

import java.io.IOException;
import java.nio.file.Path;

/** Reads the files that this package keeps in data_dir, as an agent does. */
public final class SideFiles {
    private SideFiles() {}

    /** Fails unless each file is used, or refused with a remedy. */
    public static void read(Path dataDir) {
        InstantCluster cluster = new InstantCluster(dataDir);
        try {
            cluster.keys.load();
            cluster.keys.ring();
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).endsWith("copy it from another server")) {
                throw new AssertionError("the keys are refused without a remedy", e);
            }
        }
    }
}
