package flip.agent.config;

import com.google.common.collect.ImmutableList;
import flip.agent.config.host.DefaultPaths;
import flip.agent.config.read.LocalSettingsReader;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.os.FileAccess;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Paths of a server whose configuration file is refused, as far as they can be read.
 *
 * @param folder of the file
 * @param dataDir if the file names one
 * @param scriptsDirs of the file, or the default ones
 */
public record FallbackPaths(Path folder, Optional<Path> dataDir, ScriptsDirs scriptsDirs) {

    /** Default paths of this file. */
    static FallbackPaths defaults(Path file) {
        return new FallbackPaths(FileAccess.folderOf(file), Optional.empty(), DefaultPaths.scriptsDirs(file));
    }

    /** Paths in the file, with defaults for those that are missing or wrong. */
    static FallbackPaths of(LocalSettingsReader.Own own, Path file) {
        FallbackPaths defaults = defaults(file);
        return new FallbackPaths(
                defaults.folder,
                own.dataDir(),
                own.scriptsDirs().folders().isEmpty() ? defaults.scriptsDirs : own.scriptsDirs());
    }

    /**
     * Folders that may have the state file, the most likely first.
     *
     * @param service folder that the service manager keeps for the agent
     * @param id of the server, which has a folder of its own if several servers share an address
     */
    public ImmutableList<Path> dataDirs(Optional<Path> service, Optional<String> id) {
        if (dataDir.isPresent()) {
            return ImmutableList.of(dataDir.get());
        }
        Path defaults = service.orElseGet(() -> DefaultPaths.dataDir(folder));
        ImmutableList.Builder<Path> all = ImmutableList.builder();
        all.add(defaults);
        id.ifPresent(one -> all.add(defaults.resolve(DefaultPaths.fileName(one))));
        return all.build();
    }
}
