package flip.agent.cli.release;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.FallbackPaths;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.config.value.Settings;
import flip.agent.disk.AgentPaths;
import flip.agent.script.ProgramAllowlist;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The server whose data are to be released on this host, and its folders.
 *
 * @param self the server
 * @param source how the server was found, as a part of a sentence
 * @param dataDir the folder with its state file
 * @param scriptsDirs the folders with its scripts
 * @param clusterSpec the systems of its configuration; empty if that is refused
 * @param configErrors why the configuration is refused; empty if it is not
 */
record ReleaseTarget(
        ServerId self,
        String source,
        Path dataDir,
        ScriptsDirs scriptsDirs,

        Optional<ClusterSpec> clusterSpec,
        String configErrors) {
    private static final String AS_ASKED = "as requested";
    private static final String BY_DATA_DIR = "according to its state file";

    /**
     * Finds the target. The folders of the agent's last start come first, because the file may have been broken or
     * changed since.
     *
     * @param service the folder that the service manager keeps for the agent, if it keeps one
     * @param noted the agents that were started with this file
     */
    static ReleaseTarget of(Path config, Optional<String> requestedId, Optional<Path> service, List<AgentPaths> noted)
            throws CliException {
        List<AgentPaths> started = noted.stream()
                .filter(it -> requestedId.isEmpty() || requestedId.get().equals(it.server()))
                .toList();
        if (started.size() > 1) {
            // A renamed server has left a note under its former id.
            started = started.stream()
                    .filter(it -> ReleaseList.ownerOf(it.dataDir(), Optional.of(it.server()))
                            .isPresent())
                    .toList();
        }
        if (started.isEmpty()) {
            return ofFile(config, requestedId, service);
        }
        AgentPaths paths = started.get(0);
        ReadResult read = ConfigurationFile.read(config, new LocalIdSource.Named(paths.server()), false);
        if (read instanceof ReadResult.Accepted accepted) {
            Settings settings = accepted.settings();
            return started.size() > 1 || settings.dataDir().toAbsolutePath().equals(paths.dataDir())
                    ? ofFile(config, requestedId, service)
                    : ofLastStart(paths, settings.scriptsDirs(), Optional.of(settings.clusterSpec()), "");
        }
        if (started.size() > 1) {
            throw new CliException(
                    ExitCode.FAILED,
                    read.errors()
                            + "\nseveral servers have run on this host with this configuration file: choose one with -n");
        }
        return ofLastStart(
                paths, ((ReadResult.Refused) read).fallbackPaths().scriptsDirs(), Optional.empty(), read.errors());
    }

    private static ReleaseTarget ofLastStart(
            AgentPaths paths, ScriptsDirs ofFile, Optional<ClusterSpec> clusterSpec, String configErrors) {
        return new ReleaseTarget(
                new ServerId(paths.server()),
                "according to its last start",
                paths.dataDir(),
                ProgramAllowlist.notedDirs(paths.dataDir()).orElse(ofFile),
                clusterSpec,
                configErrors);
    }

    /**
     * Finds the server that was asked for, or else the one that data_dir belongs to. Without either, the configuration
     * says which server this host is. If it is refused, the state file decides.
     *
     * @param service the folder that the service manager keeps for the agent, if it keeps one
     */
    private static ReleaseTarget ofFile(Path config, Optional<String> requestedId, Optional<Path> service)
            throws CliException {
        ReadResult usual = ConfigurationFile.read(config, LocalIdSource.of(requestedId), false);
        if (requestedId.isPresent()) {
            return of(usual, AS_ASKED, requestedId, service);
        }
        // Many hosts may share one file, with one `id`. The state file here knows better.
        ReadResult any = usual instanceof ReadResult.Accepted
                ? usual
                : ConfigurationFile.read(config, new LocalIdSource.Anyone(), false);
        if (any instanceof ReadResult.Accepted accepted) {
            Optional<ServerId> owner = ReleaseList.ownerOf(accepted.settings().dataDir(), requestedId);
            if (owner.isPresent()) {
                LocalIdSource self = new LocalIdSource.Named(owner.get().value());
                return of(ConfigurationFile.read(config, self, false), BY_DATA_DIR, requestedId, service);
            }
        }
        return of(usual, "according to the configuration", requestedId, service);
    }

    private static ReleaseTarget of(
            ReadResult readResult, String source, Optional<String> requestedId, Optional<Path> service)
            throws CliException {
        if (readResult instanceof ReadResult.Accepted accepted) {
            Settings settings = accepted.settings();
            return new ReleaseTarget(
                    settings.self(),
                    source,
                    settings.dataDir(),
                    settings.scriptsDirs(),
                    Optional.of(settings.clusterSpec()),
                    "");
        }
        FallbackPaths fallbackPaths = ((ReadResult.Refused) readResult).fallbackPaths();
        for (Path dataDir : fallbackPaths.dataDirs(service, requestedId)) {
            Optional<ServerId> named = ReleaseList.ownerOf(dataDir, requestedId);
            if (named.isPresent()) {
                return new ReleaseTarget(
                        named.get(),
                        requestedId.isPresent() ? AS_ASKED : BY_DATA_DIR,
                        dataDir,
                        ProgramAllowlist.notedDirs(dataDir).orElse(fallbackPaths.scriptsDirs()),
                        Optional.empty(),
                        readResult.errors());
            }
        }
        throw new CliException(ExitCode.FAILED, readResult.errors());
    }
}
