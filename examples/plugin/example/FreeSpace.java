package example;

import flip.plugin.Plugin;
import java.io.File;
import java.util.List;
import java.util.Optional;

/** Keeps addresses away from a server whose disk is nearly full, and prints each move. */
public final class FreeSpace implements Plugin.Check, Plugin.Listener {
    private final File folder = new File(System.getProperty("free_space.folder", "/var"));
    private final long leastMegabytes = Long.getLong("free_space.megabytes", 100);

    @Override
    public String name() {
        return "free_space";
    }

    @Override
    public Optional<String> failure(String system) {
        long megabytes = folder.getUsableSpace() / 1_000_000;
        return megabytes >= leastMegabytes
                ? Optional.empty()
                : Optional.of("only " + megabytes + " MB are free in " + folder);
    }

    @Override
    public void assigned(String system, String datum, List<String> owners, List<String> previous) {
        System.out.println("free_space: " + datum + " goes from " + previous + " to " + owners);
    }

    @Override
    public void happened(String system, String datum, boolean held) {
        System.out.println("free_space: " + datum + (held ? " is here" : " has left"));
    }
}
