package flip.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables and lengths of time, as they are shown to people. */
class TableTest {
    @Test
    void columnsAreAsWideAsTheirContent() {
        Table table = new Table("NAME", "X", "NOTE");
        table.add("flip", "long one", "");
        table.add("a", "", "here");

        assertThat(table.lines(new TextColors(false), Terminal.UNBOUNDED))
                .containsExactly("NAME  X         NOTE", "flip  long one", "a               here");
    }

    @Test
    void colorsTakeNoRoom() {
        TextColors textColors = new TextColors(true);
        Table table = new Table("A", "B");
        table.add(textColors.good("x"), "y");

        assertThat(table.lines(textColors, Terminal.UNBOUNDED).get(1)).isEqualTo("\u001b[32mx\u001b[0m  y");
    }

    @ParameterizedTest
    @CsvSource({
        "-5, 0 ms",
        "999, 999 ms",
        "1234, 1.2 s",
        "59999, 59.9 s",
        "61000, 1m 1s",
        "3661000, 1h 1m",
        "90000000, 1d 1h"
    })
    void timesHaveTwoUnitsAtMost(long millis, String text) {
        assertThat(DurationText.text(millis)).isEqualTo(text);
    }

    @Test
    void aTableThatDoesNotFitIsShownRowByRow() {
        TextColors textColors = new TextColors(true);
        Table table = new Table("SERVER", "STATE", "NOTE");
        table.add(
                textColors.strong("flip1"),
                textColors.warning("suspect"),
                textColors.warning("may still hold data, not reached for 9.1 s"));
        table.add("flip2", "up", "");

        List<String> plain = table.lines(textColors, 40).stream()
                .flatMap(String::lines)
                .map(line -> line.replaceAll("\u001b\\[[0-9]*m", ""))
                .toList();

        assertThat(plain)
                .containsExactly(
                        "flip1",
                        "  STATE   suspect",
                        "  NOTE    may still hold data, not",
                        "    reached for 9.1 s",
                        "flip2",
                        "  STATE   up");
        assertThat(table.lines(textColors, 80)).hasSize(3);
    }

    /** {@code flip why} wraps all its lines, including the rows that a narrow table has wrapped already. */
    @Test
    void aTextThatIsWrappedAlreadyStaysAsItIs() {
        String once = Terminal.wrapped("  TO  loadbalancer-2 (1), loadbalancer-3 (1), loadbalancer-4 (2)", 45);

        assertThat(Terminal.wrapped(once, 45)).isEqualTo(once);
    }

    @Test
    void sentencesAreBrokenBetweenWords() {
        assertThat(Terminal.wrapped("  no quorum: 1 of 3 voters reached", 20))
                .isEqualTo("  no quorum: 1 of 3\n    voters reached");
        assertThat(Terminal.wrapped("short", 20)).isEqualTo("short");
        assertThat(Terminal.wrapped("a-word-that-is-too-long-to-fit and", 20))
                .isEqualTo("a-word-that-is-too-long-to-fit\n  and");
    }
}
