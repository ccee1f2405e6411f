package flip.agent.control;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.RestartKeys;
import flip.agent.config.Settings;
import flip.agent.config.json.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration file again on request. The cluster's part is proposed to the quorum. For
 * other changed keys a log line says that they need a restart. A file with errors changes nothing.
 */
public final class ConfigReloader implements Runnable {
    /** Most errors in the status. {@code flip validate} shows all. */
    private static final int MAX_SHOWN_ERRORS = 3;

    private static final Logger log = LoggerFactory.getLogger("flip.agent");

    private final Path config;
    private final Settings settings;
    private final ConfigReconciler configReconciler;

    /** Says so if the file had errors at the last reading. */
    private volatile List<String> refusal;

    /** Unsafe settings at the last reading. Those of the start stay in force, too. */
    private volatile List<String> unsafe = List.of();

    public ConfigReloader(Path config, Settings settings, ConfigReconciler configReconciler) {
        this.config = config;
        this.settings = settings;
        this.configReconciler = configReconciler;
        refusal = refusal(config, settings.fileErrors());
    }

    /** The line for the status, with the first errors; none without errors. */
    private static List<String> refusal(Path config, List<Problem> problems) {
        return problems.stream()
                .filter(Problem::isError)
                .limit(MAX_SHOWN_ERRORS)
                .map(Problem::line)
                .reduce((a, b) -> a + "; " + b)
                .map(
                        errors ->
                                config
                                        + " has errors, and is refused: the configuration in force stays. "
                                        + errors)
                .stream()
                .toList();
    }

    /** Problems for the status: unsafe settings, and a file that was refused. */
    public List<String> problems() {
        return Stream.of(settings.unsafe(), unsafe, refusal, configReconciler.problems())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    @Override
    public synchronized void run() {
        ReadResult readResult =
                ConfigurationFile.read(
                        config, new LocalIdSource.Named(settings.self().value()), false);
        for (Problem problem : readResult.problems()) {
            if (problem.isError()) {
                log.error("{}", problem.line());
            } else {
                log.warn("{}", problem.line());
            }
        }
        if (readResult instanceof ReadResult.Accepted accepted) {
            take(accepted.settings());
        } else {
            refusal = refusal(config, readResult.problems());
            log.error("{} has errors, and is refused: nothing changes", config);
        }
    }

    private void take(Settings read) {
        refusal = List.of();
        List<String> restart = new ArrayList<>(RestartKeys.changed(settings, read));
        if (!configReconciler.reloadKeys(read.keys())) {
            restart.remove("key");
        }
        if (!restart.isEmpty()) {
            log.warn("{}: needs a restart: {}", config, String.join(", ", restart));
        }
        // An operator must not believe that a reload has revoked a key or a program.
        Stream<String> notRevoked =
                restart.stream()
                        .filter(Set.of("key", "programs", "scripts_dir")::contains)
                        .map(
                                key ->
                                        "the old `"
                                                + key
                                                + "` is in force until this agent is restarted");
        unsafe = Stream.concat(read.unsafe().stream(), notRevoked).toList();
        configReconciler.reload(read.clusterSpec());
    }
}
