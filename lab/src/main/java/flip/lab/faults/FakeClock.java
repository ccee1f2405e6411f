package flip.lab.faults;

import flip.lab.e2e.Agents;
import flip.lab.measure.Contender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Clock for the owner's agent alone. The agent gets its time of day from libfaketime, which reads it from a file.
 * Monotonic clocks stay as they are. The kernel cannot do that, because a time namespace has no wall clock.
 */
public record FakeClock() implements Preparation {
    private static final Path LIBRARIES = Path.of("/usr/lib");
    private static final String LIBRARY = "faketime/libfaketimeMT.so.1";

    @Override
    public Optional<String> whyNot() {
        return library().isPresent() ? Optional.empty() : Optional.of("libfaketime is missing (Debian: libfaketime)");
    }

    /** Path of the library. Debian has it in a folder with the name of the architecture. */
    private static Optional<Path> library() {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(LIBRARIES, "*-linux-*")) {
            for (Path folder : folders) {
                Path library = folder.resolve(LIBRARY);
                if (Files.exists(library)) {
                    return Optional.of(library);
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String shell(Agents agents, String server) {
        return server.equals(Contender.OWNER) ? environment(file(agents)) : "";
    }

    /**
     * Exports of a shell, so that programs read the time of day from that file. The "monotonic fix" is for old C
     * libraries. With it, every timed wait of a Java program would end at once.
     */
    public static String environment(Path file) {
        step(file, "+0");
        return "export LD_PRELOAD="
                + library().orElseThrow()
                + " FAKETIME_TIMESTAMP_FILE="
                + file
                + " FAKETIME_NO_CACHE=1 FAKETIME_DONT_FAKE_MONOTONIC=1"
                + " FAKETIME_FORCE_MONOTONIC_FIX=0";
    }

    /** Sets the clock forward or back, for instance by {@code +1d}. */
    static void step(Testbed testbed, String by) {
        step(file(testbed.flip().agents()), by);
    }

    /** Sets the offset of the clock in that file, for instance to {@code -0.5} seconds. */
    public static void step(Path file, String by) {
        try {
            Path written = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), by + "\n");
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path file(Agents agents) {
        return agents.folder().resolve("clock");
    }
}
