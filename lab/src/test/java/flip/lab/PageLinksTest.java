package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Links between the pages lead to files and headings that exist. */
class PageLinksTest {
    private static final Path ROOT = Path.of(System.getProperty("flip.repository", ".."));

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        assertThat(PageLinks.broken(ROOT)).isEmpty();
    }
}
