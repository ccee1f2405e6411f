package flip.agent.cli.migrate;

import flip.agent.config.json.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Read access to the files that an old configuration names. */
interface HostFiles {
    /** Returns the text of a file. */
    String read(Path file) throws IOException;

    /** Returns the text of a configuration file, as it would be without the byte order mark of an editor. */
    default String readConfiguration(Path file) throws IOException {
        String text = read(file);
        if (text.contains("\0")) {
            throw new IOException("it contains NUL bytes, as UTF-16 does; save it as UTF-8");
        }
        return TextFile.withoutByteOrderMark(text);
    }

    /** Returns the regular files that match a pattern of glob(7), sorted. */
    List<Path> glob(Path pattern) throws IOException;

    /** Returns the text of a regular file; empty if it is missing or unreadable. */
    default Optional<String> tryRead(String path) {
        try {
            List<Path> found = glob(Path.of(path));
            return found.isEmpty() ? Optional.empty() : Optional.of(read(found.get(0)));
        } catch (IOException | InvalidPathException e) {
            return Optional.empty(); // The caller notes that it could not look.
        }
    }

    /** The files of this host. */
    final class Local implements HostFiles {
        private static final int MAX_BYTES = 2 << 20;

        @Override
        public String read(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                byte[] bytes = in.readNBytes(MAX_BYTES);
                if (in.read() >= 0) {
                    throw new IOException("it has more than " + MAX_BYTES + " bytes");
                }
                return new String(bytes, StandardCharsets.UTF_8);
            }
        }

        @Override
        public List<Path> glob(Path pattern) throws IOException {
            List<Path> found = List.of(Path.of(pattern.isAbsolute() ? "/" : ""));
            for (Path name : pattern) {
                List<Path> children = new ArrayList<>();
                for (Path folder : found) {
                    children.addAll(children(folder, name.toString()));
                }
                found = children;
            }
            return found.stream().filter(Files::isRegularFile).sorted().toList();
        }

        @SuppressWarnings("MixedMutabilityReturnType")
        private static List<Path> children(Path folder, String glob) throws IOException {
            if (!glob.matches(".*([*?]|\\[.+]|\\{.+}).*") || !Files.isDirectory(folder)) {
                return List.of(folder.resolve(glob));
            }
            try (DirectoryStream<Path> matches = Files.newDirectoryStream(folder, glob)) {
                List<Path> visible = new ArrayList<>();
                for (Path match : matches) {
                    if (glob.startsWith(".") || !Files.isHidden(match)) {
                        visible.add(match);
                    }
                }
                return visible;
            }
        }
    }
}
