package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/** What bin/package makes. Each package is made once in a run, when a test first needs it. */
final class Packages {
    /** The version of this source tree. */
    static final String VERSION = readVersion();

    /** A higher version of the same sources, for upgrades. */
    static final String NEXT_VERSION = "99.0.0-rc1";

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Path FOLDER = Repository.newScratch("packages");

    private Packages() {}

    static Path deb() {
        return deb(VERSION);
    }

    static Path deb(String version) {
        return make("deb", version, "flip_" + version.replace('-', '~') + "_all.deb");
    }

    static Path rpm(String version) {
        return make("rpm", version, "flip-" + version.replace('-', '~') + "-1.noarch.rpm");
    }

    static Path archive(String version) {
        String processor = Command.run("uname", "-m").strip();
        return make("tar", version, "flip-" + version + "-linux-" + processor + ".tar.gz");
    }

    private static String readVersion() {
        try {
            return Pattern.compile("<version>(.*)</version>")
                    .matcher(Files.readString(Repository.root().resolve("pom.xml")))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static synchronized Path make(String format, String version, String name) {
        Path file = FOLDER.resolve(name);
        if (!Files.exists(file)) {
            Command.Result result = Command.attempt(
                    "",
                    TIMEOUT,
                    Repository.root().resolve("bin/package").toString(),
                    "--version",
                    version,
                    "--output",
                    FOLDER.toString(),
                    format);
            assertThat(result.exitCode()).as(result.output()).isZero();
        }
        return file;
    }
}
