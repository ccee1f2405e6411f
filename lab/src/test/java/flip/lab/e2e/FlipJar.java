package flip.lab.e2e;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarFile;

/** Reads and changes the version that a jar of flip tells. */
final class FlipJar {
    private FlipJar() {}

    static String version(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION);
        }
    }

    /** Copies a jar, gives the copy another version, and returns it. */
    static Path copy(Path jar, Path copy, String version) throws IOException {
        try (FileSystem inside = FileSystems.newFileSystem(Files.copy(jar, copy))) {
            Path manifest = inside.getPath(JarFile.MANIFEST_NAME);
            Files.writeString(manifest, Files.readString(manifest).replace(version(jar), version));
        }
        return copy;
    }
}
