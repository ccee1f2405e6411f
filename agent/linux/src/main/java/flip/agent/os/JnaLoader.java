package flip.agent.os;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Loads the native library of JNA. An installation has it beside the jar. Otherwise it is unpacked for a moment. JNA
 * could do that itself, but has only one try, and fails on a full or noexec disk.
 */
public final class JnaLoader {
    private static final String RESOURCES = "com/sun/jna/";
    private static final String FILE = "libjnidispatch.so";

    /** Has the version, so that an old jar never meets a new library. */
    private static final String INSTALL_FOLDER = "jna-" + Native.VERSION;

    private static boolean loaded;

    private JnaLoader() {}

    /**
     * Loads the library, unless that is done. Call it before any use of JNA.
     *
     * @throws IOException whose message has the remedy
     */
    public static synchronized void load() throws IOException {
        if (loaded) {
            return;
        }
        Path installed = jar().resolveSibling(INSTALL_FOLDER).resolve(Platform.RESOURCE_PREFIX);
        if (Files.isExecutable(installed.resolve(FILE))) {
            loadFrom(installed);
            return;
        }
        Path folder = unpack(List.of(
                Path.of(System.getProperty("java.io.tmpdir")),
                jar().resolveSibling(""),
                Path.of("/dev/shm"),
                Path.of("/var/tmp")));
        try {
            loadFrom(folder);
        } finally {
            delete(folder);
        }
    }

    /** Writes the libraries of all processors beside the jar, as it may go to another host. */
    public static void install() throws IOException {
        try (ZipFile zip = new ZipFile(jar().toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches(RESOURCES + "linux-[\\w-]+/" + FILE)) {
                    Path file = jar().resolveSibling(INSTALL_FOLDER)
                            .resolve(entry.getName().substring(RESOURCES.length()));
                    Path fresh =
                            Files.createDirectories(file.resolveSibling("")).resolve(FILE + ".new");
                    write(fresh, zip.getInputStream(entry).readAllBytes());
                    // A running process has mapped the old file.
                    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    private static Path jar() {
        return Path.of(System.getProperty("java.class.path").split(":", 2)[0]).toAbsolutePath();
    }

    private static void loadFrom(Path folder) throws IOException {
        System.setProperty("jna.boot.library.path", folder.toAbsolutePath().toString());
        System.setProperty("jna.nounpack", "true");
        System.setProperty("jna.noclasspath", "true");
        System.setProperty("jna.platform.library.path", ""); // Otherwise JNA runs ldconfig.
        try {
            loaded = Native.POINTER_SIZE > 0; // Initializes the class, which loads the library.
        } catch (LinkageError e) {
            throw new NativeLibraryException(
                    "cannot load the native library " + folder.resolve(FILE) + " (" + e.getMessage() + ")",
                    "install flip's package again",
                    e);
        }
    }

    /** Returns a new private folder with the library, in the first parent that allows programs. */
    static Path unpack(List<Path> parents) throws IOException {
        byte[] library = read();
        IOException failure = new NativeLibraryException(
                "cannot unpack the native library, as " + parents + " are read-only, full or noexec",
                "install flip's package");
        for (Path parent : parents) {
            try {
                return unpack(library, parent);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static Path unpack(byte[] library, Path parent) throws IOException {
        // createTempDirectory would start SecureRandom, which is slow. createDirectory fails if the name is taken.
        Path folder = Files.createDirectory(
                parent.resolve("flip-jna" + System.nanoTime()),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            write(folder.resolve(FILE), library);
            if (!Files.isExecutable(folder.resolve(FILE))) {
                throw new IOException(parent + " is mounted noexec");
            }
            return folder;
        } catch (IOException e) {
            delete(folder);
            throw e;
        }
    }

    private static byte[] read() throws IOException {
        try (InputStream in = Platform.class.getResourceAsStream(Platform.RESOURCE_PREFIX + "/" + FILE)) {
            if (in == null) {
                throw new NativeLibraryException(
                        "flip has no native library for " + Platform.RESOURCE_PREFIX, "use scripts on this host");
            }
            return in.readAllBytes();
        }
    }

    private static void write(Path file, byte[] library) throws IOException {
        Files.write(file, library);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void delete(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve(FILE));
        Files.delete(folder);
    }
}
