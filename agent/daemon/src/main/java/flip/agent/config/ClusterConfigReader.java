package flip.agent.config;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Range;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Roster;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import java.time.Duration;
import java.util.Optional;

/** Reads the cluster's part of a configuration. */
final class ClusterConfigReader {
    private final JsonFields file;

    ClusterConfigReader(JsonFields file) {
        this.file = file;
    }

    ImmutableList<ServerEntry> servers() {
        return new ServersReader(file).read();
    }

    /** Reads the cluster spec. Empty when there is an error, which is then in the problems. */
    Optional<ClusterSpec> clusterSpec(ImmutableList<ServerEntry> servers, Optional<ServerId> self) {
        Problems problems = file.problems();
        Optional<Timing> timing = TimingReader.read(file);
        Optional<Long> version = file.integer("version", 0, ClusterConfig.MAX_VERSION);
        Optional<Boolean> unused = file.flag("managed_by_file"); // Commands read it from the text.
        ImmutableSortedMap<String, SystemSpec> systems = file.object()
                .find("cluster")
                .flatMap(value -> JsonFields.of(value, ConfigKeys.CLUSTER, problems))
                .map(cluster -> new SystemsReader(cluster, servers, self, file.has("guard")).read())
                .orElse(ImmutableSortedMap.of());
        Optional<Long> quorum = quorum(servers);
        Duration maxTtl = maxTtl();
        WitnessReader witnessReader = new WitnessReader(file, servers, systems.values());
        Witness witness = witnessReader.read();
        timing.ifPresent(witnessReader::checkHeartbeat);
        if (problems.hasErrors() || timing.isEmpty() || quorum.isEmpty()) {
            return Optional.empty();
        }
        String text = ClusterConfigText.of(file.object());
        try {
            ClusterConfig configuration = new ClusterConfig(
                            version.orElse(0L),
                            ClusterConfigText.digest(text),
                            quorum.get().intValue(),
                            Roster.of(servers.stream().map(ServerEntry::server).toList()),
                            timing.get(),
                            text)
                    .with(witness);
            ImmutableSortedMap<ServerId, Integer> weights = servers.stream()
                    .filter(entry -> entry.weight() != 1)
                    .collect(ImmutableSortedMap.toImmutableSortedMap(
                            ServerId::compareTo, ServerEntry::id, ServerEntry::weight));
            return Optional.of(new ClusterSpec(configuration, systems, weights, maxTtl, Revision.FIRST));
        } catch (IllegalArgumentException e) {
            problems.error(SourcePosition.WHOLE, String.valueOf(e.getMessage()), "");
            return Optional.empty();
        }
    }

    /** The same for a new configuration, with the checks that an agreed one has passed. */
    Optional<ClusterSpec> checkedClusterSpec(ImmutableList<ServerEntry> servers, Optional<ServerId> self) {
        Optional<ClusterSpec> clusterSpec = clusterSpec(servers, self);
        AddressSystems addresses = new AddressSystems(file, servers);
        addresses.check();
        clusterSpec.ifPresent(addresses::checkGuard);
        clusterSpec.ifPresent(it -> HealthTargets.check(file, it));
        return clusterSpec;
    }

    private Duration maxTtl() {
        Duration maxTtl = file.duration("max_ttl", Duration.ZERO).orElse(ClusterSpec.DEFAULT_MAX_TTL);
        if (!Range.closed(ElectionLimits.MIN_TTL, ElectionLimits.MAX_TTL).contains(maxTtl)) {
            file.refuse(
                    "max_ttl",
                    "max_ttl must be %d to %d s, not %s"
                            .formatted(
                                    ElectionLimits.MIN_TTL.toSeconds(),
                                    ElectionLimits.MAX_TTL.toSeconds(),
                                    Durations.spelled(maxTtl)),
                    "Write the longest ttl of your programs, such as \"30s\".");
        }
        return maxTtl;
    }

    private Optional<Long> quorum(ImmutableList<ServerEntry> servers) {
        if (servers.isEmpty()) {
            return Optional.empty();
        }
        long voters = servers.stream().filter(entry -> entry.server().voter()).count();
        if (voters == 0) {
            file.refuse(
                    "servers",
                    "no server is a voter",
                    "The cluster cannot decide anything without voters. Remove \"voter\": false from"
                            + " some servers.");
            return Optional.empty();
        }
        long majority = voters / 2 + 1;
        Optional<Long> given = file.integer("quorum", 1, Integer.MAX_VALUE);
        long quorum = given.orElse(majority);
        if (quorum > voters) {
            file.refuse(
                    "quorum",
                    "quorum " + quorum + " is more than the number of voters, " + voters,
                    "Leave it out for a majority, which is " + majority + ".");
            return Optional.empty();
        }
        if (quorum < majority) {
            file.refuse(
                    "quorum",
                    "quorum " + quorum + " is not a majority of " + voters + " voters",
                    "In a network partition, both sides could then decide, which risks a split brain."
                            + " Leave it out. If you have two servers, add a tiebreaker (a witness or an"
                            + " arbiter).");
            return Optional.empty();
        }
        return Optional.of(quorum);
    }
}
