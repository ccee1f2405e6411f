package flip.agent.cli.common;

import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.io.Writer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Output of a command. Any name may come from another server, also by way of a file. So each control character is
 * escaped as in JSON. Line ends, tabs, and flip's own colors stay.
 */
public final class PrintableWriter extends Writer {
    private static final Pattern OWN = Pattern.compile("\u001b\\[(?:[012]|3[123])m|" + Pattern.quote(Terminal.CLEAR));

    private final Writer target;

    /** Wraps a writer. Each sequence of a color must come in one call. */
    public PrintableWriter(Writer target) {
        this.target = target;
    }

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
        String text = new String(characters, offset, length);
        int done = 0;
        for (Matcher own = OWN.matcher(text); own.find(); done = own.end()) {
            target.write(TextSanitizer.printableJson(text.substring(done, own.start())));
            target.write(own.group());
        }
        target.write(TextSanitizer.printableJson(text.substring(done)));
    }

    @Override
    public void flush() throws IOException {
        target.flush();
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
