package flip.lab.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Page with measurements: an introduction, and a section for each part. A new measurement replaces only its own
 * section, and does so at once. So parts can be measured separately, and an interrupted run loses nothing that was
 * finished.
 */
public final class Page {
    private static final String HEADING = "## ";

    private final Path file;
    private final String introduction;
    private final List<String> order;

    /**
     * Creates the page.
     *
     * @param file file of the page
     * @param introduction text at the top, which is written anew each time
     * @param order headings in their order; unknown ones come after these
     */
    public Page(Path file, String introduction, List<String> order) {
        this.file = file;
        this.introduction = introduction;
        this.order = List.copyOf(order);
    }

    /** Replaces the section with that heading. */
    public void replace(String heading, String text) {
        try {
            Map<String, String> sections = sections();
            sections.put(heading, text.strip());
            Path folder = file.toAbsolutePath().getParent();
            Files.createDirectories(folder);
            Path whole = file.resolveSibling(file.getFileName() + ".tmp");
            Files.writeString(whole, page(sections));
            Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    /** Present sections of the file, by heading. */
    private Map<String, String> sections() throws IOException {
        Map<String, String> sections = new LinkedHashMap<>();
        if (!Files.exists(file)) {
            return sections;
        }
        String heading = "";
        StringBuilder text = new StringBuilder();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(HEADING)) {
                sections.put(heading, text.toString().strip());
                heading = line.substring(HEADING.length()).strip();
                text.setLength(0);
            } else {
                text.append(line).append('\n');
            }
        }
        sections.put(heading, text.toString().strip());
        sections.remove(""); // The introduction.
        return sections;
    }

    private String page(Map<String, String> sections) {
        List<String> headings = new ArrayList<>(order);
        headings.retainAll(sections.keySet());
        sections.keySet().stream().filter(each -> !order.contains(each)).forEach(headings::add);
        StringBuilder page = new StringBuilder(introduction.strip()).append('\n');
        for (String heading : headings) {
            page.append('\n').append(HEADING).append(heading).append("\n\n");
            page.append(sections.get(heading)).append('\n');
        }
        return page.toString();
    }
}
