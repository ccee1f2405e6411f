package flip.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class PrintableWriterTest {
    private static String written(String text) {
        StringWriter target = new StringWriter();
        new PrintWriter(new PrintableWriter(target)).print(text);
        return target.toString();
    }

    /** {@code flip release} writes to the journal, and begins lines with the names of systems. */
    @Test
    void noTextChoosesItsSeverityInTheJournal() {
        assertThat(written("<0>a\n<000>b <1>")).isEqualTo("\\u003c0>a\n\\u003c000>b \\u003c1>");
        assertThat(written("<name> 1<2 <")).isEqualTo("<name> 1<2 <");
    }

    @Test
    void onlyFlipsOwnControlsStay() {
        TextColors colors = new TextColors(true);
        String own = Terminal.CLEAR
                + colors.good("a")
                + colors.warning("b")
                + colors.bad("c")
                + colors.faint("\t")
                + colors.strong("\n");

        assertThat(written(own)).isEqualTo(own);
        assertThat(written("\u001b]52\u0007\u001b[8m\u009b\r" + (char) 0x202e))
                .isEqualTo("\\u001b]52\\u0007\\u001b[8m\\u009b\\u000d\\u202e");
        assertThat(written(new String(new char[] {0x061c, 0x200e, 0x200f}))).isEqualTo("\\u061c\\u200e\\u200f");
    }
}
