package flip.agent.cli;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.FallbackPaths;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.ScriptsDirs;
import flip.agent.config.Settings;
import flip.agent.script.ProgramAllowlist;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The server whose data are to be released on this host, and its folders.
 *
 * @param self the server
 * @param because how the server was found, as a part of a sentence
 * @param dataDir the folder with its state file
 * @param scriptsDirs the folders with its scripts
 * @param clusterSpec the systems of its configuration; empty if that is refused
 * @param trouble why the configuration is refused; empty if it is not
 */
record ReleaseTarget(
        ServerId self,
        String because,
        Path dataDir,
        ScriptsDirs scriptsDirs,
        Path pluginsDir,
        Optional<ClusterSpec> clusterSpec,
        String trouble) {
    private static final String AS_ASKED = "as asked";
    private static final String BY_DATA_DIR = "by its state file";

    /**
     * Finds the server that was asked for, or else the one that data_dir belongs to. Without
     * either, the configuration says which server this host is. If it is refused, the state file
     * decides.
     *
     * @param service the folder that the service manager keeps for the agent, if it keeps one
     */
    static ReleaseTarget of(Path config, Optional<String> asked, Optional<Path> service)
            throws CliException {
        ReadResult usual = ConfigurationFile.read(config, LocalIdSource.of(asked), false);
        if (asked.isPresent()) {
            return of(usual, AS_ASKED, asked, service);
        }
        // Many hosts may share one file, with one `id`. The state file here knows better.
        ReadResult any =
                usual instanceof ReadResult.Accepted
                        ? usual
                        : ConfigurationFile.read(config, new LocalIdSource.Anyone(), false);
        if (any instanceof ReadResult.Accepted accepted) {
            Optional<ServerId> owner = ReleaseList.named(accepted.settings().dataDir(), asked);
            if (owner.isPresent()) {
                LocalIdSource self = new LocalIdSource.Named(owner.get().value());
                return of(ConfigurationFile.read(config, self, false), BY_DATA_DIR, asked, service);
            }
        }
        return of(usual, "by its configuration", asked, service);
    }

    private static ReleaseTarget of(
            ReadResult readResult, String because, Optional<String> asked, Optional<Path> service)
            throws CliException {
        if (readResult instanceof ReadResult.Accepted accepted) {
            Settings settings = accepted.settings();
            return new ReleaseTarget(
                    settings.self(),
                    because,
                    settings.dataDir(),
                    settings.scriptsDirs(),
                    settings.pluginsDir(),
                    Optional.of(settings.clusterSpec()),
                    "");
        }
        FallbackPaths fallbackPaths = ((ReadResult.Refused) readResult).fallbackPaths();
        for (Path dataDir : fallbackPaths.dataDirs(service, asked)) {
            Optional<ServerId> named = ReleaseList.named(dataDir, asked);
            if (named.isPresent()) {
                return new ReleaseTarget(
                        named.get(),
                        asked.isPresent() ? AS_ASKED : BY_DATA_DIR,
                        dataDir,
                        ProgramAllowlist.notedDirs(dataDir).orElse(fallbackPaths.scriptsDirs()),
                        fallbackPaths.pluginsDir(),
                        Optional.empty(),
                        readResult.errors());
            }
        }
        throw new CliException(ExitCode.FAILED, readResult.errors());
    }
}
