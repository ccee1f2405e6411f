package flip.agent.cli.doctor;

import flip.agent.api.ProblemCode;
import flip.agent.api.StatusReport;
import flip.agent.config.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.hooks.WitnessStore;
import flip.agent.script.ScriptResolver;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Witness;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;

/** Tries and times a claim at the store that is the witness. It uses a name of its own, so it decides nothing. */
final class StoreCheck {
    private static final String CHECK = "witness";

    private static final String FIRST_VALUE = "doctor.1";
    private static final String SECOND_VALUE = "doctor.2";

    private StoreCheck() {}

    /** Claims one new name twice. There is no finding unless this server votes beside a store. */
    static List<Finding> ofFile(Path file, Settings settings) {
        ClusterConfig configuration = settings.clusterSpec().configuration();
        if (!(configuration.witness() instanceof Witness.Store store)
                || !settings.server().voter()) {
            return List.of();
        }
        ScriptResolver scripts = new ScriptResolver(settings.scriptsDirs().folders(), settings.scriptsDirs()::trusts);
        try (ProgramRunner programs = new ProgramRunner(scripts, settings, file)) {
            return List.of(claimTwice(
                    new WitnessStore(programs), store, configuration.timing().pingTimeout()));
        }
    }

    /** Only the agent may run in a sandbox. It also compares its result with that of the other server. */
    static List<Finding> ofAgent(StatusReport report) {
        return report.problems().stream()
                .filter(it -> it.code() == ProblemCode.WITNESS_UNREACHED || it.code() == ProblemCode.WITNESS_SPLIT)
                .map(it -> Finding.fail(
                        CHECK,
                        "the agent says: " + it.message(),
                        it.code() == ProblemCode.WITNESS_SPLIT ? it.remedy() : ""))
                .toList();
    }

    private static Finding claimTwice(WitnessStore witness, Witness.Store store, Duration pingTimeout) {
        String program = store.program().get(0);
        String name = "flip-doctor-%016x".formatted(new SecureRandom().nextLong());
        // The second claim is the one that is timed. It makes the most requests, and this JVM is warm by then.
        Duration took = Duration.ZERO;
        for (String value : List.of(FIRST_VALUE, SECOND_VALUE)) {
            long begin = System.nanoTime();
            WitnessAnswer answer = witness.claim(
                            new WitnessRequest.Claim(0, WitnessRequest.Claim.TIMEOUT, store.program(), name, value))
                    .join();
            took = Duration.ofNanos(System.nanoTime() - begin);
            if (answer instanceof WitnessAnswer.Unknown unknown) {
                return Finding.fail(CHECK, unknown.reason(), "set the store up as docs/guides/witness.md says");
            }
            if (answer instanceof WitnessAnswer.Stored stored && !stored.value().equals(FIRST_VALUE)) {
                return Finding.fail(
                        CHECK,
                        "%s answers %s after a first claim of %s, so both servers could win"
                                .formatted(program, stored.value(), FIRST_VALUE),
                        "use a store that writes each name only once");
            }
        }
        return timed(program, took, pingTimeout);
    }

    /** W2: the owner claims when half of its lease is left. */
    static Finding timed(String program, Duration took, Duration pingTimeout) {
        String found = "%s keeps the first claim, and answers in %d ms".formatted(program, took.toMillis());
        return took.compareTo(pingTimeout.dividedBy(2)) < 0
                ? Finding.ok(CHECK, found)
                : Finding.warn(
                        CHECK,
                        found + ". The owner's lease would end meanwhile",
                        "use a nearer store, or raise ping_timeout to " + 3 * took.toMillis());
    }
}
