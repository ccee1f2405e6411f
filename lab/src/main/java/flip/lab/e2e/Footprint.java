package flip.lab.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** The memory that a process occupies now and the processor time that it has used so far. */
public record Footprint(long residentBytes, Duration processorTime) {
    /** Linux tells processor time in hundredths of a second, on every machine. */
    private static final long TICK_MILLIS = 10;

    /** Footprint of one process. Its time includes that of the children that have ended, such as health checks. */
    public static Footprint of(long process) {
        Path folder = Path.of("/proc", Long.toString(process));
        try {
            String stat = Files.readString(folder.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            long ticks =
                    Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum(); // utime, stime, cutime, cstime

            return new Footprint(sumBytes(folder.resolve("status"), "VmRSS:"), Duration.ofMillis(ticks * TICK_MILLIS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Resident memory of a process that no other process shares. */
    public static long privateBytes(long process) {
        return sumBytes(Path.of("/proc/" + process + "/smaps_rollup"), "Private_");
    }

    private static long sumBytes(Path file, String linePrefix) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(linePrefix))
                    .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Footprint plus(Footprint other) {
        return new Footprint(residentBytes + other.residentBytes, processorTime.plus(other.processorTime));
    }
}
