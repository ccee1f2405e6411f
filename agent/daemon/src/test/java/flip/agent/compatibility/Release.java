package flip.agent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The folder with the frozen samples of one release. See compatibility/README.md. */
public record Release(Path folder) {
    private static final Path ALL = Path.of(System.getProperty("flip.repository", "../.."), "compatibility");

    /** Name of the release whose missing lists are written. */
    private static final String WRITTEN = System.getProperty("flip.samples.write", "");

    /** A frozen line, and what the test says that it means. */
    public record Sample<T>(String text, T meaning) {}

    /** The releases that have a file. */
    public static List<Release> having(String file) {
        List<Release> found =
                all().stream().filter(it -> Files.exists(it.path(file))).toList();
        assertThat(found).as("releases with " + file).isNotEmpty();
        return found;
    }

    /** Fails unless the facts of today include those that any release has listed. */
    public static void assertKeptSinceEach(String list, Collection<String> facts) {
        all().forEach(it -> it.writeIfWanted(list, facts));
        having(list).forEach(it -> it.assertKept(list, facts));
    }

    /** Pairs the lines {@code NAME: TEXT} of all releases with their meanings. Each must have the other. */
    public static <T> List<Sample<T>> samples(String file, Map<String, T> meanings) {
        List<String> names = new ArrayList<>();
        List<Sample<T>> samples = new ArrayList<>();
        for (Release release : having(file)) {
            for (String line : release.lines(file)) {
                List<String> parts = Splitter.on(": ").limit(2).splitToList(line);
                names.add(parts.get(0));
                T meaning = meanings.get(parts.get(0));
                if (meaning != null) {
                    samples.add(new Sample<>(parts.get(1), meaning));
                }
            }
        }
        assertThat(names).as("the samples in " + file).hasSameElementsAs(meanings.keySet());
        return samples;
    }

    /** Fails unless the facts of today include those that this release has listed. */
    public void assertKept(String list, Collection<String> facts) {
        writeIfWanted(list, facts);
        List<String> lost = new ArrayList<>(lines(list));
        assertThat(lost).as("%s", path(list)).isNotEmpty();
        having("replaced.txt").forEach(later -> later.replaceIn(lost));
        lost.removeAll(new TreeSet<>(facts));
        assertThat(lost)
                .withFailMessage("These lines of %s are not true any more:%n%s", path(list), String.join("\n", lost))
                .isEmpty();
    }

    /** Puts the new facts in place of those that this release has changed on purpose. */
    private void replaceIn(List<String> facts) {
        for (String line : lines("replaced.txt")) {
            if (!line.startsWith("#")) {
                List<String> oldAndNew = Splitter.on(" => ").splitToList(line);
                Collections.replaceAll(facts, oldAndNew.get(0), oldAndNew.get(1));
            }
        }
    }

    public Path path(String file) {
        return folder.resolve(file);
    }

    public String text(String file) {
        try {
            return Files.readString(path(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> lines(String file) {
        return text(file).lines().toList();
    }

    private void writeIfWanted(String list, Collection<String> facts) {
        if (folder.endsWith(WRITTEN) && Files.notExists(path(list))) {
            try {
                Files.write(path(list), new TreeSet<>(facts));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static List<Release> all() {
        try (Stream<Path> files = Files.list(ALL)) {
            return files.filter(Files::isDirectory).sorted().map(Release::new).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
