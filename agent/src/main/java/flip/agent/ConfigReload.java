package flip.agent;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.RestartKeys;
import flip.agent.config.Settings;
import flip.agent.config.VoterKeys;
import flip.agent.config.WatchedAddresses;
import flip.agent.config.json.Problem;
import flip.agent.host.Interfaces;
import flip.agent.script.OfferedPrograms;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.View;
import flip.systems.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration file again on request. The cluster's part is proposed to the quorum. For
 * other changed keys a log line says that they need a restart. A file with errors changes nothing.
 */
final class ConfigReload implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(ConfigReload.class);

    private final Path config;
    private final Settings settings;
    private Optional<RunningNode> running = Optional.empty();

    /** Latest valid file. A node that ends does not pass its proposal on to the next one. */
    private Optional<Settings> read = Optional.empty();

    /** Reason why the file was refused that was read last; empty if it was taken. */
    private volatile String refusal = "";

    /** Unsafe settings at the last reading. Those of the start stay in force, too. */
    private volatile List<String> unsafe = List.of();

    ConfigReload(Path config, Settings settings) {
        this.config = config;
        this.settings = settings;
    }

    /** Reason why the file was refused that was read last; empty if it was taken. */
    Optional<String> refusal() {
        return Optional.of(refusal).filter(reason -> !reason.isEmpty());
    }

    /** Problems for the status: unsafe settings, and a file that was refused. */
    List<String> problems() {
        return Stream.of(settings.unsafe(), unsafe, refusal().stream().toList())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private void refuse(String reason) {
        refusal = reason;
        log.error("{}", reason);
    }

    /** Takes another node, and proposes to it again what was read for an earlier one. */
    synchronized void attach(RunningNode present) {
        running = Optional.of(present);
        read.ifPresent(settings -> present.node().execute(() -> offerAgain(present, settings)));
    }

    @Override
    public synchronized void run() {
        ReadResult readResult =
                ConfigurationFile.read(
                        config, new LocalIdSource.Named(settings.self().value()), false);
        if (readResult instanceof ReadResult.Accepted accepted) {
            unsafe =
                    Stream.concat(
                                    accepted.settings().unsafe().stream(),
                                    notRevoked(accepted.settings()))
                            .toList();
        }
        for (Problem problem : readResult.problems()) {
            if (problem.isError()) {
                log.error("{}", problem.line());
            } else {
                log.warn("{}", problem.line());
            }
        }
        if (readResult instanceof ReadResult.Accepted accepted
                && isHostReady(accepted.settings())
                && isEachProgramOffered(accepted.settings())
                && isEachProgramThere(accepted.settings())) {
            List<String> restart = RestartKeys.changed(settings, accepted.settings());
            if (!restart.isEmpty()) {
                log.warn("{}: needs a restart: {}", config, String.join(", ", restart));
            }
            read = Optional.of(accepted.settings());
            running.ifPresent(
                    present -> present.node().execute(() -> offer(present, accepted.settings())));
        } else if (!(readResult instanceof ReadResult.Accepted)) {
            refuse(config + " has errors, and is refused: nothing changes");
        }
    }

    /** Refuses a file that would take addresses from an interface to one that this host lacks. */
    private boolean isHostReady(Settings next) {
        Set<String> unknown =
                Sets.difference(unknownInterfaces(next), unknownInterfaces(read.orElse(settings)));
        if (!unknown.isEmpty()) {
            refuse(
                    "%s names the interface %s, which this host does not have, and is refused: nothing changes. For this server alone, write another one in `servers.%s.config`"
                            .formatted(config, String.join(", ", unknown), settings.self()));
        }
        return unknown.isEmpty();
    }

    /** Refuses a file that would release data for a program that this agent does not run. */
    private boolean isEachProgramOffered(Settings next) {
        Set<String> others = OfferedPrograms.pathsIn(next.catalog());
        others.removeAll(OfferedPrograms.pathsIn(settings.catalog()));
        others.removeIf(settings.scriptsDirs()::offers);
        if (!others.isEmpty()) {
            refuse(
                    config
                            + " names "
                            + String.join(", ", others)
                            + ", and is refused: first list it in \"programs\" on every server, and restart the agents");
        }
        return others.isEmpty();
    }

    /** Refuses a file that would end a job, or make servers unfit, for a mistyped name. */
    private boolean isEachProgramThere(Settings next) {
        Set<String> missing =
                Sets.difference(missingPrograms(next), missingPrograms(read.orElse(settings)));
        if (!missing.isEmpty()) {
            refuse(config + " is refused, and nothing changes: " + String.join("; ", missing));
        }
        return missing.isEmpty();
    }

    private ImmutableSet<String> missingPrograms(Settings of) {
        return of.catalog().systems().values().stream()
                .filter(spec -> spec.servers().contains(of.self()))
                .flatMap(spec -> OfferedPrograms.missing(spec, settings.scriptsDirs()).stream())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** An operator must not believe that a reload has revoked a key or a program. */
    private Stream<String> notRevoked(Settings next) {
        return RestartKeys.changed(settings, next).stream()
                .filter(Set.of("key", "programs", "scripts_dir")::contains)
                .map(key -> "the old `" + key + "` is in force until this agent is restarted");
    }

    private static ImmutableSet<String> unknownInterfaces(Settings of) {
        return WatchedAddresses.all(of.catalog(), of.self()).stream()
                .filter(WatchedAddresses.Watched::ours)
                .map(WatchedAddresses.Watched::place)
                .distinct()
                .filter(place -> Interfaces.main(place).isEmpty())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Proposes the file again, unless the quorum has agreed to a later version meanwhile. */
    private void offerAgain(RunningNode present, Settings before) {
        if (before.catalog().configuration().version() > inForce(present.node().view()).version()) {
            offer(present, before);
        }
    }

    private ConfigVersion inForce(View view) {
        return view.isFormed()
                ? view.configVersion()
                : settings.catalog().configuration().configVersion();
    }

    private void offer(RunningNode present, Settings accepted) {
        View view = present.node().view();
        ClusterConfig offered = accepted.catalog().configuration();
        ConfigVersion inForce = inForce(view);
        refusal = "";
        ImmutableList<Problem> unlike =
                view.isFormed() ? VoterKeys.unlike(view, config, offered) : ImmutableList.of();
        if (offered.configVersion().equals(inForce)) {
            log.info("{} has no change of the cluster's configuration", config);
            // The file may still replace another text of the same version here.
            take(present, offered);
        } else if (offered.version() <= inForce.version()) {
            refuse(
                    config
                            + " differs from the configuration in force, whose version is "
                            + inForce.version()
                            + ": nothing changes until its `version` is higher than that");
        } else if (!unlike.isEmpty()) {
            unlike.forEach(problem -> log.error("{}", problem.line()));
            refuse(config + " has other voters than the cluster, and is refused: nothing changes");
        } else if (take(present, offered)) {
            log.info("version {} of the configuration is proposed", offered.version());
        } else {
            log.info(
                    "version {} of the configuration is read, and is proposed when this server has"
                            + " started anew",
                    offered.version());
        }
    }

    private static boolean take(RunningNode present, ClusterConfig offered) {
        return present.node().happened(new Event.ConfigRead(offered.text()));
    }
}
