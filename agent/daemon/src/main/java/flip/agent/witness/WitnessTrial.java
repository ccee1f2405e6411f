package flip.agent.witness;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import flip.agent.hooks.ProgramRunner;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tries the witness of a configuration from this host, before that comes into force. Thread-safe. */
public final class WitnessTrial {
    /** Longest trial. An operator waits for it, and a store that needs longer for three requests is a bad choice. */
    public static final Duration TIMEOUT = WitnessRequest.Claim.TIMEOUT;

    private static final Logger log = LoggerFactory.getLogger(WitnessTrial.class);

    /** Stores that have just passed. An apply validates twice, and a firewall may refuse the sixth login. */
    private final Cache<Witness.Store, Boolean> passed = CacheBuilder.newBuilder()
            .maximumSize(1)
            .expireAfterWrite(Duration.ofMinutes(2))
            .build();

    private final ProgramRunner programs;
    private final ServerId self;

    public WitnessTrial(ProgramRunner programs, ServerId self) {
        this.programs = programs;
        this.self = self;
    }

    /** Returns why the witness cannot be used here; empty if it can, or if there is none. Blocks meanwhile. */
    public Optional<String> failure(ClusterSpec next) {
        Witness witness = next.configuration().witness();
        if (witness instanceof Witness.Gateway gateway) {
            return probe(gateway, next);
        }
        if (!(witness instanceof Witness.Store it) || passed.getIfPresent(it) != null) {
            return Optional.empty();
        }
        StoreTrial trial = new StoreTrial(programs, it, TIMEOUT);
        Optional<String> failure = trial.claimTwice().or(trial::readClaim).or(() -> race(trial));
        if (failure.isEmpty()) {
            passed.put(it, true);
        }
        return failure;
    }

    /**
     * Returns why no new cluster may form with this witness; empty if one may. A store that does not answer is no such
     * reason, because the pair can serve without it, and the status then reports it. Blocks meanwhile.
     */
    public Optional<String> whyUnsafe(ClusterSpec first) {
        ClusterConfig configuration = first.configuration();
        if (!(configuration.witness() instanceof Witness.Store store)
                || !configuration.roster().voters().contains(self)) {
            return Optional.empty();
        }
        StoreTrial trial = new StoreTrial(programs, store, TIMEOUT);
        return trial.claimTwice()
                .or(() -> race(trial))
                .filter(why -> trial.hasNamedTwoWinners())
                .map(why -> "the witness " + why + ". Use another witness: see docs/guides/witness.md");
    }

    private static Optional<String> race(StoreTrial trial) {
        Optional<String> failure = trial.race();
        if (failure.isEmpty()) {
            trial.doubt().ifPresent(why -> log.warn("the test of the witness is incomplete, because {}", why));
        }
        return failure;
    }

    private Optional<String> probe(Witness.Gateway gateway, ClusterSpec next) {
        Duration timeout = WitnessRequest.Probe.timeoutFor(next.configuration().timing());
        CompletableFuture<WitnessAnswer> result = new CompletableFuture<>();
        new GatewayWitness(next, self)
                .ask(
                        new WitnessRequest.Probe(0, timeout, gateway.address(), false, false),
                        it -> false,
                        result::complete);
        WitnessAnswer answer = result.join();
        if (answer instanceof WitnessAnswer.Probed probed && probed.gatewayAnswers()) {
            return Optional.empty();
        }
        return Optional.of(
                answer instanceof WitnessAnswer.Unknown unknown
                        ? unknown.reason()
                        : gateway.address() + " does not answer ARP or NDP");
    }
}
