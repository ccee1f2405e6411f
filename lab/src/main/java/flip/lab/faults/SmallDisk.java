package flip.lab.faults;

import flip.lab.e2e.Agents;
import java.nio.file.Path;

/** Small disk for each agent, which is soon full. */
record SmallDisk() implements Preparation {
    @Override
    public String shell(Agents agents, String server) {
        return "mount -t tmpfs -o mode=700,size=256k lab " + agents.dataDir(server);
    }

    /** Fills the disk of a server to the last byte. */
    static void fill(Testbed testbed, String server) {
        String filler = filler(testbed, server);
        testbed.insideFilesOf(server, "cat /dev/zero > " + filler + " 2>/dev/null || test -s " + filler);
    }

    static void free(Testbed testbed, String server) {
        testbed.insideFilesOf(server, "rm " + filler(testbed, server));
    }

    private static String filler(Testbed testbed, String server) {
        Path folder = testbed.flip().agents().dataDir(server);
        return folder.resolve("filler").toString();
    }
}
