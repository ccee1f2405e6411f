package flip.agent.disk;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A private text file beside the state file. A crash leaves the old text or the new one. */
public record SideFile(Path path) {
    /** Longest text: more than any configuration file has. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** Reads the text; empty if there is no such file. A link, or a file of another user, is refused. */
    public Optional<String> read() throws DataDirException {
        DataDir.checkPlain(path);
        StateFile.checkOwner(path);
        try (InputStream in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw DataDirException.of("read", path, e);
        }
    }

    /**
     * Takes all rights from other users, and returns whether they had any. A file that was copied by hand may have any
     * mode. A link is refused.
     */
    public boolean makePrivate() throws DataDirException {
        Set<PosixFilePermission> mode = PosixFilePermissions.fromString(FileOps.PRIVATE);
        try {
            boolean isOpen = !mode.containsAll(Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS));
            if (isOpen) {
                FileOps.makePrivate(path);
            }
            return isOpen;
        } catch (IOException e) {
            throw DataDirException.of("protect", path, e);
        }
    }

    /** Replaces the text, and returns when it is durable. Not for two threads at a time. */
    public void write(String text) throws DataDirException {
        Path temporary = path.resolveSibling(path.getFileName() + ".new");
        try {
            FileOps.SYSTEM.write(temporary, text.getBytes(StandardCharsets.UTF_8));
            FileOps.SYSTEM.replace(temporary, path);
            FileOps.SYSTEM.syncFolder(path.toAbsolutePath().resolveSibling(""));
        } catch (IOException e) {
            throw DataDirException.of("write", path, e);
        }
    }

    /**
     * Deletes the files beside this one that match a glob, but for the newest ones. This one counts as the newest,
     * whatever the clock says.
     */
    public void keepNewest(String glob, int count) throws DataDirException {
        Path folder = path.toAbsolutePath().resolveSibling("");
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
            List<Path> files = Lists.newArrayList(found);
            files.remove(path.toAbsolutePath());
            files.sort(Comparator.comparingLong(it -> -it.toFile().lastModified()));
            for (Path old : Iterables.skip(files, count - 1)) {
                Files.deleteIfExists(old);
            }
        } catch (IOException e) {
            throw DataDirException.of("tidy", folder, e);
        }
    }
}
