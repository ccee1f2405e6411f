package flip.agent.runtime;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import flip.agent.hooks.ProgramRunner;
import flip.agent.hooks.WitnessStore;
import flip.agent.host.GatewayWitness;
import flip.agent.net.KeyRing;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tries the witness of a configuration from this host, before that comes into force. Thread-safe. */
public final class WitnessTrial {
    /** Longest trial. An operator waits for it, and a store that is slower is a bad choice. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String FIRST_VALUE = "trial.1";
    private static final List<String> VALUES = List.of(FIRST_VALUE, "trial.2");

    /** Stores that have just passed. An apply validates twice, and a firewall may refuse the sixth login. */
    private final Cache<Witness.Store, Boolean> passed = CacheBuilder.newBuilder()
            .maximumSize(1)
            .expireAfterWrite(Duration.ofMinutes(2))
            .build();

    private final WitnessStore store;
    private final ServerId self;

    public WitnessTrial(ProgramRunner programs, ServerId self) {
        // The trial stores no record, so any key will do.
        store = new WitnessStore(programs, () -> KeyRing.of(FIRST_VALUE));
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
        Optional<String> failure = claimTwice(it);
        if (failure.isEmpty()) {
            passed.put(it, true);
        }
        return failure;
    }

    /** Claims and reads a name of its own, so that the trial decides nothing. */
    private Optional<String> claimTwice(Witness.Store witness) {
        String name = "flip-trial-%016x".formatted(new SecureRandom().nextLong());
        Duration timeout = TIMEOUT.dividedBy(VALUES.size() + 1L);
        for (String value : VALUES) {
            WitnessAnswer answer = store.claim(new WitnessRequest.Claim(0, timeout, witness.program(), name, value))
                    .join();
            if (answer instanceof WitnessAnswer.Unknown unknown) {
                return Optional.of(unknown.reason());
            }
            if (!answer.equals(new WitnessAnswer.Stored(0, FIRST_VALUE))) {
                return Optional.of("the store does not keep the first claim, so both servers could win");
            }
        }
        WitnessAnswer read = store.get(new WitnessRequest.Get(0, timeout, witness.program(), name))
                .join();
        if (read instanceof WitnessAnswer.Unknown unknown) {
            return Optional.of("the form `get NAME` fails: " + unknown.reason());
        }
        return read.equals(new WitnessAnswer.Stored(0, FIRST_VALUE))
                ? Optional.empty()
                : Optional.of("the form `get NAME` does not print what is stored");
    }

    private Optional<String> probe(Witness.Gateway gateway, ClusterSpec next) {
        Duration timeout = WitnessRequest.Probe.timeoutFor(next.configuration().timing());
        CompletableFuture<WitnessAnswer> result = new CompletableFuture<>();
        new GatewayWitness(next, self)
                .ask(new WitnessRequest.Probe(0, timeout, gateway.address(), false), it -> false, result::complete);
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
