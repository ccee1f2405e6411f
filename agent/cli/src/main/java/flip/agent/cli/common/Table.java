package flip.agent.cli.common;

import flip.agent.os.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A table of text, whose columns are as wide as their content. Colors take no room. */
public final class Table {
    private static final String GAP = "  ";

    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headings) {
        this.headings = List.of(headings);
    }

    /** Adds a row, with one cell for each heading. */
    public void add(String... cells) {
        if (cells.length != headings.size()) {
            throw new AssertionError(cells.length + " cells for " + headings);
        }
        rows.add(List.of(cells));
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** The lines of the table, at most so many columns wide. */
    public List<String> lines(TextColors textColors, int columns) {
        List<List<String>> all = new ArrayList<>();
        all.add(headings.stream().map(textColors::faint).toList());
        all.addAll(rows);
        int[] widths = new int[headings.size()];
        for (List<String> row : all) {
            for (int at = 0; at < widths.length; at++) {
                widths[at] = Math.max(widths[at], Terminal.width(row.get(at)));
            }
        }
        List<String> wide = all.stream().map(row -> line(row, widths)).toList();
        return wide.stream().allMatch(line -> Terminal.width(line) <= columns) ? wide : narrow(textColors, columns);
    }

    /** Writes each row as a paragraph: the first cell, and below it the others with their headings. */
    private List<String> narrow(TextColors textColors, int columns) {
        int widest = headings.stream().mapToInt(String::length).max().orElse(0);
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            lines.add(row.get(0));
            for (int at = 1; at < row.size(); at++) {
                if (!row.get(at).isEmpty()) {
                    String heading = padded(textColors.faint(headings.get(at)), widest);
                    lines.add(Terminal.wrapped("  " + heading + GAP + row.get(at), columns));
                }
            }
        }
        return lines;
    }

    private static String line(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int at = 0; at < widths.length; at++) {
            line.append(padded(cells.get(at), widths[at])).append(GAP);
        }
        return line.toString().stripTrailing();
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(width - Terminal.width(text));
    }

    /** Heading of a column of data. Any entry that is no address counts as a job. */
    public static String dataHeading(Stream<String> data) {
        List<String> kinds = data.map(it -> IpAddress.ofDatum(it).isPresent() ? "ADDRESS" : "JOB")
                .distinct()
                .sorted()
                .toList();
        return String.join("/", kinds);
    }
}
