package flip.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class FailoverChartTest {
    private static final String BARS = "//*[@class='flip' or @class='keepalived']";

    @Test
    void barsAreMediansOnTheScaleOfTheirPanel() throws XPathExpressionException {
        String svg = draw(samples());

        List<String> widths = select(svg, BARS + "/@width");

        assertThat(widths.subList(0, 4)).containsExactly("180.0", "120.0", "60.0", "120.0");
        assertThat(widths.subList(8, 12)).isEqualTo(widths.subList(0, 4));
        assertThat(select(svg, "//*[@class='range']/@d").get(0))
                .startsWith("M410.0 ")
                .contains("H590.0");
    }

    @Test
    void eachBarHasItsSettingsAndFiguresInWordsBesideItsCounterpart() throws XPathExpressionException {
        List<Samples> shuffled = new ArrayList<>(samples());
        shuffled.add(shuffled.remove(0));

        List<String> texts = select(draw(shuffled), "//*[local-name()='text']");

        assertThat(texts)
                .startsWith(
                        "The owner crashes: clients wait",
                        "equal tolerance",
                        "flip 500/3000/375",
                        "3,000 ms",
                        "1,500 to 4,500",
                        "keepalived advert_int 1",
                        "2,000 ms",
                        "1,000 to 3,000",
                        "default timings",
                        "flip 250/1000/375",
                        "1,000 ms",
                        "500 to 1,500",
                        "keepalived advert_int 1")
                .contains("100 ms", "10 MB");
    }

    @Test
    void theCaptionHasTheNumberOfRunsAndTheSetup() throws XPathExpressionException {
        List<String> notes = select(draw(samples()), "//*[@class='note']");

        assertThat(notes).anyMatch(note -> note.contains("median of 3 runs")).endsWith("flip <1> & keepalived");
    }

    @Test
    void aMissingContenderLeavesNoChart() {
        List<Samples> samples = samples();

        samples.remove(0);

        assertThat(FailoverChart.of(samples)).isEmpty();
    }

    /** A run that failed may have been the slowest one. */
    @Test
    void aMissingRunLeavesNoChart() {
        List<Samples> samples = samples();
        Samples first = samples.get(0);

        samples.set(0, new Samples(first.measure(), first.contender(), "ms", List.of(1.0, 2.0)));

        assertThat(FailoverChart.of(samples)).isEmpty();
    }

    /** The n-th contender has n times the figures of the first. */
    private static List<Samples> samples() {
        List<Samples> samples = new ArrayList<>();
        for (int n = 1; n <= ContenderSpec.ALL.size(); n++) {
            String name = ContenderSpec.ALL.get(n - 1).name();
            samples.add(new Samples(CrashBenchmark.SILENCE, name, "ms", around(1000 * n)));
            samples.add(new Samples(PlannedMoveBenchmark.SILENCE, name, "ms", around(100 * n)));
            samples.add(new Samples(CrashBenchmark.MEMORY, name, "MB", around(10 * n)));
        }
        return samples;
    }

    private static List<Double> around(double median) {
        return List.of(median * 1.5, median * 0.5, median);
    }

    private static String draw(List<Samples> samples) {
        return FailoverChart.of(samples).orElseThrow().draw(List.of("flip <1> & keepalived"));
    }

    private static List<String> select(String svg, String path) throws XPathExpressionException {
        NodeList nodes = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate(path, new InputSource(new StringReader(svg)), XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent())
                .toList();
    }
}
