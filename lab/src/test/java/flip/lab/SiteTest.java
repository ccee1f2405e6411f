package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The site that mkdocs makes of the pages. {@link PageLinksTest} checks their sources. */
@Tag("slow")
class SiteTest {
    private static final Path CONFIG = Repository.root().resolve("mkdocs.yml");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A link, script, style or image. Only a link may lead to another host. */
    private static final Pattern REFERENCE =
            Pattern.compile("<(?!a [^>]*href=\"https?:)\\w+ [^>]*(?:href|src)=\"([^\"#]*)#?([^\"]*)\"");

    @BeforeAll
    static void needsMkdocs() {
        assumeTrue(Command.exists("mkdocs"), "mkdocs is not installed");
    }

    @Test
    void theSiteHasAllThatItsPagesReferTo(@TempDir Path site) throws IOException {
        Command.Result result = build(CONFIG, site);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(site.resolve("search/search_index.json")).content().contains("no_quorum");
        assertThat(site.resolve("docs/internals")).doesNotExist();
        assertThat(site.resolve("ARCHITECTURE.html")).doesNotExist();
        List<String> broken = new ArrayList<>();
        for (Path page : pages(site)) {
            for (MatchResult link :
                    REFERENCE.matcher(Files.readString(page)).results().toList()) {
                if (!exists(page, link.group(1), link.group(2))) {
                    broken.add(site.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void aPageThatTheNavigationLacksFailsTheBuild(@TempDir Path project) throws IOException {
        Files.createDirectory(project.resolve("docs"));
        Files.writeString(project.resolve("docs/listed.md"), "# Listed");
        Files.writeString(project.resolve("docs/forgotten.md"), "# Forgotten");
        Files.createSymbolicLink(project.resolve("packaging"), CONFIG.resolveSibling("packaging"));
        String config = Files.readString(CONFIG).replaceFirst("(?s)\nnav:.*", "\nnav: [docs/listed.md]");

        Command.Result result =
                build(Files.writeString(project.resolve("mkdocs.yml"), config), project.resolve("site"));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains("docs/forgotten.md is not in the navigation");
    }

    private static Command.Result build(Path config, Path site) {
        return Command.attempt(
                "", TIMEOUT, "mkdocs", "build", "--strict", "-f", config.toString(), "-d", site.toString());
    }

    /** All but the page for errors, whose links begin at the server's root. */
    private static List<Path> pages(Path site) throws IOException {
        try (Stream<Path> files = Files.walk(site)) {
            return files.filter(file -> file.toString().endsWith(".html"))
                    .filter(file -> !file.endsWith("404.html"))
                    .toList();
        }
    }

    private static boolean exists(Path page, String file, String anchor) throws IOException {
        Path target = file.isEmpty() ? page : page.resolveSibling(file);
        return Files.exists(target)
                && (anchor.isEmpty() || Files.readString(target).contains(" id=\"" + anchor + "\""));
    }
}
