package flip.lab.bench;

import com.google.common.xml.XmlEscapers;
import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Bar chart of flip beside keepalived, as SVG. Each panel has one measure, and a scale of its own that begins at zero.
 * A bar is the median, and a line is the range.
 */
final class FailoverChart {
    private record Panel(String measure, String title) {}

    private static final List<Panel> PANELS = List.of(
            new Panel(CrashBenchmark.SILENCE, "The owner crashes: clients wait"),
            new Panel(PlannedMoveBenchmark.SILENCE, "The owner is stopped on purpose: clients wait"),
            new Panel(CrashBenchmark.MEMORY, "Resident memory on the owner"));

    private record Pair(String title, ContenderSpec flip) {}

    /** Each pair has keepalived with its default timings. */
    private static final List<Pair> PAIRS = List.of(
            new Pair("equal tolerance", ContenderSpec.FLIP_VM),
            new Pair("default timings", ContenderSpec.FLIP_DEFAULT));

    private static final List<ContenderSpec> SHOWN =
            List.of(ContenderSpec.FLIP_VM, ContenderSpec.FLIP_DEFAULT, ContenderSpec.KEEPALIVED_DEFAULT);

    private static final int WIDTH = 800;
    private static final int MARGIN = 24;
    private static final int NAME_X = 136;
    private static final int BAR_X = 320;
    private static final int MAX_BAR_WIDTH = 270;
    private static final int MEDIAN_END_X = 668;
    private static final int RANGE_X = 678;
    private static final int BAR_HEIGHT = 14;
    private static final int ROW_HEIGHT = 21;
    private static final int PAIR_GAP = 8;
    private static final int PANEL_GAP = 18;
    private static final int CAPTION_LINE_HEIGHT = 18;

    /** The chart has its own background, because a page's theme may differ from the browser's. */
    private static final String STYLE = """
            <style>
            svg { --paper: #fff; --ink: #1f2328; --muted: #59636e; --flip: #6cb0f5; }
            @media (prefers-color-scheme: dark) {
              svg { --paper: #0d1117; --ink: #f0f6fc; --muted: #9198a1; --flip: #1f6feb; }
            }
            text { font: 13px system-ui, Helvetica, Arial, sans-serif; fill: var(--ink); }
            .paper { fill: var(--paper); }
            .title { font-size: 15px; font-weight: 600; }
            .median { font-weight: 600; text-anchor: end; }
            .note { font-size: 12px; fill: var(--muted); }
            .flip { fill: var(--flip); }
            .keepalived { fill: none; stroke: var(--muted); }
            .range { fill: none; stroke: var(--ink); }
            </style>
            """;

    private final List<Samples> bars;
    private final StringBuilder shapes = new StringBuilder();

    /** Baseline of the next line of text. */
    private int y;

    private FailoverChart(List<Samples> bars) {
        this.bars = bars;
    }

    /**
     * Picks the samples that the chart shows.
     *
     * @return empty unless each contender has equally many samples of each measure. So no bar stands without its
     *     counterpart.
     */
    static Optional<FailoverChart> of(List<Samples> samples) {
        List<Samples> bars = new ArrayList<>();
        for (Panel panel : PANELS) {
            SHOWN.forEach(spec -> find(samples, panel, spec).ifPresent(bars::add));
        }
        if (bars.size() < PANELS.size() * SHOWN.size()
                || bars.stream().map(bar -> bar.values().size()).distinct().count() > 1) {
            return Optional.empty();
        }
        return Optional.of(new FailoverChart(bars));
    }

    /** Returns the SVG. The lines of {@code setup} end the caption: versions, machine and date. */
    String draw(List<String> setup) {
        shapes.setLength(0);
        y = MARGIN + 12;
        PANELS.forEach(this::panel);
        caption(bars.get(0).values().size(), setup);
        return svg();
    }

    private static Optional<Samples> find(List<Samples> samples, Panel panel, ContenderSpec spec) {
        return samples.stream()
                .filter(each -> each.measure().equals(panel.measure()))
                .filter(each -> each.contender().equals(spec.name()))
                .findFirst();
    }

    private void panel(Panel panel) {
        double highest = bars.stream()
                .filter(bar -> bar.measure().equals(panel.measure()))
                .mapToDouble(Samples::highest)
                .max()
                .orElseThrow();
        double scale = highest > 0 ? MAX_BAR_WIDTH / highest : 0;
        text("title", MARGIN, panel.title());
        y += ROW_HEIGHT + 4;
        for (Pair pair : PAIRS) {
            text("note", MARGIN, pair.title());
            for (ContenderSpec spec : List.of(pair.flip(), ContenderSpec.KEEPALIVED_DEFAULT)) {
                row(spec, find(bars, panel, spec).orElseThrow(), scale);
            }
            y += PAIR_GAP;
        }
        y += PANEL_GAP;
    }

    private void row(ContenderSpec spec, Samples bar, double scale) {
        int top = y - BAR_HEIGHT + 2;
        int middle = top + BAR_HEIGHT / 2;
        text("name", NAME_X, spec.name());
        shape(
                "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
                spec.program(), BAR_X, top, bar.median() * scale, BAR_HEIGHT);
        shape(
                "<path class=\"range\" d=\"M%.1f %dv6m0-3H%.1fm0-3v6\"/>",
                BAR_X + bar.lowest() * scale, middle - 3, BAR_X + bar.highest() * scale);
        text("median", MEDIAN_END_X, number(bar.median()) + " " + bar.unit());
        text("note", RANGE_X, number(bar.lowest()) + " to " + number(bar.highest()));
        y += ROW_HEIGHT;
    }

    private void caption(int runs, List<String> setup) {
        List<String> lines = new ArrayList<>();
        lines.add("Shorter is better. A bar is the median of %d %s, and its line is the range."
                        .formatted(runs, runs == 1 ? "run" : "runs")
                + " Each panel has its own scale.");
        lines.add("flip's timings are gossip_interval/ping_timeout/guard in milliseconds.");
        lines.add("At equal tolerance, flip has the profile vm, and both are made to outlast a pause of 2.5 s.");
        lines.addAll(setup);
        for (String line : lines) {
            text("note", MARGIN, line);
            y += CAPTION_LINE_HEIGHT;
        }
    }

    private String svg() {
        return """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d">
        <title>Failover times and memory of flip and keepalived</title>
        %3$s<rect class="paper" width="%1$d" height="%2$d" rx="6"/>
        %4$s</svg>
        """.formatted(WIDTH, y - CAPTION_LINE_HEIGHT + MARGIN, STYLE, shapes);
    }

    private void text(String style, int x, String text) {
        shape(
                "<text class=\"%s\" x=\"%d\" y=\"%d\">%s</text>",
                style, x, y, XmlEscapers.xmlContentEscaper().escape(text));
    }

    @FormatMethod
    private void shape(String format, Object... arguments) {
        shapes.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%,.0f", value);
    }
}
