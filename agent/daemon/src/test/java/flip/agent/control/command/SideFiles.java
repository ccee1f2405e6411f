package flip.agent.control.command;

import flip.agent.config.ConfigDifferences;
import flip.agent.control.file.LocalConfigFile;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the files that this package keeps in data_dir, as an agent does. */
public final class SideFiles {
    private SideFiles() {}

    /** Fails unless each file is used, or refused with a remedy. */
    public static void read(Path dataDir) {
        InstantCluster cluster = new InstantCluster(dataDir);
        LocalConfigFile file = new LocalConfigFile(dataDir.resolve("flip.json"), cluster.settings);
        file.base().ifPresent(ConfigDifferences::settings);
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
