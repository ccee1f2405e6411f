package flip.agent.config.value;

import flip.agent.config.json.Located;
import flip.agent.config.json.Positions;
import flip.agent.config.json.SourcePosition;
import flip.membership.protocol.Server;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The cluster's part of one text, as typed values with their positions. It also exists for a text with errors, so that
 * the rules can find more of them. It then has what could be read.
 *
 * @param positions of the settings at the top level
 * @param systems sorted by name
 * @param systemsPosition of {@code cluster.system}
 * @param timing empty after an error, as is {@code quorum}
 */
public record WrittenCluster(
        Positions positions,
        List<Server> servers,
        List<WrittenSystem> systems,
        SourcePosition systemsPosition,
        Optional<WrittenWitness> witness,
        Optional<Timing> timing,
        Optional<Long> quorum,
        long version,
        Duration maxTtl) {
    /**
     * A system.
     *
     * @param resourceAgents the names in {@code driver}, {@code alive} and {@code down}
     * @param programs all its other programs
     */
    public record WrittenSystem(
            SystemSpec spec,
            Positions positions,
            List<WrittenCheck> health,
            List<Located<String>> resourceAgents,
            List<Located<Program>> programs) {}

    /** A health check. */
    public record WrittenCheck(HealthCheck check, Positions positions) {
        public SourcePosition target() {
            return positions.of(check.kind().key());
        }
    }

    /**
     * The setting {@code witness}.
     *
     * @param witness {@link Witness#NONE} if it cannot be read
     * @param gatewayFault why the value of {@code gateway} names no gateway
     */
    public record WrittenWitness(
            Witness witness, Positions positions, boolean acceptsTwoOwners, Optional<String> gatewayFault) {}

    public List<SystemSpec> specs() {
        return systems.stream().map(WrittenSystem::spec).toList();
    }

    /** The program of a storage witness. */
    public Optional<Located<Program>> witnessProgram() {
        return witness.flatMap(it -> it.witness() instanceof Witness.Store store
                ? Optional.of(new Located<>(
                        new Program(store.program()), it.positions().of("program")))
                : Optional.empty());
    }
}
