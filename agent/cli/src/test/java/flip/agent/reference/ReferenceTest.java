package flip.agent.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import flip.agent.cli.CommandsPage;
import flip.agent.config.KeyTables;
import flip.agent.metrics.MetricTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The generated sections of docs/reference are current. {@code bin/reference} writes them. */
class ReferenceTest {
    private static final Path PAGES = Path.of(System.getProperty("flip.repository", "../.."), "docs/reference");
    private static final boolean WRITES = Boolean.getBoolean("flip.reference.write");
    private static final String END = "<!-- end -->\n";

    @Test
    void theCommandsAreThoseOfTheProgram() throws IOException {
        check("commands.md", ImmutableMap.of("commands", CommandsPage.text()));
    }

    @Test
    void theKeysAreThoseOfTheSchema() throws IOException {
        KeyTables keys = new KeyTables();

        check("configuration.md", keys.ofFile());
        check("api.md", ImmutableMap.of("keys of admin.http", keys.ofHttp()));
    }

    @Test
    void theMetricsAreThoseOfTheAgent() throws IOException {
        check(
                "metrics.md",
                ImmutableMap.of(
                        "metrics of the cluster", MetricTables.ofCluster(),
                        "metrics of the server", MetricTables.ofServer()));
    }

    @Test
    void theCodesAreThoseOfTheAgent() throws IOException {
        check("events.md", ImmutableMap.of("event codes", CodeTables.events()));
    }

    private static void check(String name, Map<String, String> sections) throws IOException {
        Path file = PAGES.resolve(name);
        String page = Files.readString(file);
        for (Map.Entry<String, String> section : sections.entrySet()) {
            String begin = "<!-- bin/reference writes: " + section.getKey() + " -->\n";
            assertThat(page).as("the marks in docs/reference/" + name).containsSubsequence(begin, END);
            int from = page.indexOf(begin) + begin.length();
            String rest = page.substring(page.indexOf(END, from));
            page = page.substring(0, from) + "\n" + section.getValue() + "\n" + rest;
        }
        if (WRITES) {
            Files.writeString(file, page);
        }
        assertThat(Files.readString(file))
                .withFailMessage(
                        "docs/reference/%s is out of date. Run bin/reference. It overwrites the marked sections, so make your change in their source.",
                        name)
                .isEqualTo(page);
    }
}
