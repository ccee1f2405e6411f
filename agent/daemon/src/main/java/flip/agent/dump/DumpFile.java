package flip.agent.dump;

import flip.membership.protocol.Moment;
import flip.systems.event.Event;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reader of a dump. A dump is compressed text: its format, a heading, each step with the node's calls, and the number
 * of steps. Without that number a dump that was cut off would pass for a shorter one.
 */
final class DumpFile {
    static final String FORMAT = "flip-dump 6";

    /** Prefix of each line with a call that the node made in a step. */
    static final String CALL_PREFIX = "> ";

    /** Line after a step that did not end. */
    static final String UNFINISHED = "unfinished";

    static final String END = "end ";

    private final Path file;
    private int lines;

    private DumpFile(Path file) {
        this.file = file;
    }

    /**
     * Heading of a dump.
     *
     * @param version of flip that wrote it
     * @param cause why it was written
     * @param nodeStart start of the recorded node
     * @param missing number of first steps that were dropped
     */
    record Heading(String version, String cause, NodeStart nodeStart, long missing) {}

    /**
     * One step.
     *
     * @param number counted from the start of the node, from 1
     * @param now time of the step
     * @param event that the node took in
     * @param calls lines with the node's calls
     * @param finished whether the step came to an end
     */
    record Step(long number, Moment now, Event event, List<String> calls, boolean finished) {}

    /**
     * Reads a dump, and returns its heading.
     *
     * @param reader takes each step; returns false when no more are needed
     * @throws DumpFormatException when the dump cannot be read to that point
     */
    static Heading read(Path file, Predicate<Step> reader) throws DumpFormatException {
        return new DumpFile(file).read(reader);
    }

    private Heading read(Predicate<Step> reader) throws DumpFormatException {
        try (BufferedReader in = new BufferedReader(
                new InputStreamReader(new GZIPInputStream(Files.newInputStream(file)), StandardCharsets.UTF_8))) {
            String format = line(in);
            if (!format.equals(FORMAT)) {
                throw new DumpFormatException(
                        "%s begins with \"%s\", and not with \"%s\": use the version of flip that wrote it"
                                .formatted(file, format, FORMAT));
            }
            Heading heading = new DumpLineCodec(line(in)).next(Heading.class);
            steps(in, heading, reader);
            return heading;
        } catch (EOFException e) {
            throw new DumpFormatException(file + " is cut off after line " + lines + ": copy it again", e);
        } catch (ZipException | IllegalArgumentException e) {
            throw new DumpFormatException(
                    file + " is not a dump, or is damaged at line " + lines + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new DumpFormatException(file + " cannot be read: " + e, e);
        }
    }

    private void steps(BufferedReader in, Heading heading, Predicate<Step> reader) throws IOException {
        long count = 0;
        String line = line(in);
        while (!line.startsWith(END)) {
            DumpLineCodec words = new DumpLineCodec(line);
            Moment now = new Moment(heading.nodeStart().now().nanos() + words.next(Long.class));
            Event event = words.next(Event.class);
            List<String> calls = new ArrayList<>();
            line = line(in);
            while (line.startsWith(CALL_PREFIX)) {
                calls.add(line.substring(CALL_PREFIX.length()));
                line = line(in);
            }
            boolean finished = !line.equals(UNFINISHED);
            if (!finished) {
                line = line(in);
            }
            count++;
            if (!reader.test(new Step(heading.missing() + count, now, event, calls, finished))) {
                return;
            }
        }
        // Reading on also checks the checksum of the last piece.
        if (!line.equals(END + count) || in.readLine() != null) {
            throw new IllegalArgumentException("there are " + count + " steps, and then \"" + line + "\"");
        }
    }

    private String line(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException();
        }
        lines++;
        return line;
    }
}
