package flip.agent.cli.doctor;

import flip.agent.api.ProblemCode;
import flip.agent.api.StatusReport;
import flip.agent.config.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.hooks.WitnessStore;
import flip.agent.net.KeyRing;
import flip.agent.script.ScriptResolver;
import flip.membership.WitnessAnswer;
import flip.membership.WitnessRequest;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Tries a claim and a handoff record at the store that is the witness. It uses names of its own, so it decides nothing.
 */
final class StoreCheck {
    private static final String CHECK = "witness";

    private static final String FIRST_VALUE = "doctor.1";
    private static final String SECOND_VALUE = "doctor.2";
    private static final int RECORD_BYTES = 2000;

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
                    new WitnessStore(programs, () -> KeyRing.of(settings.keys().values())),
                    store,
                    configuration.timing().pingTimeout()));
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
        Duration claimTime = took;
        return storeAndRead(witness, store, name + "-handoff")
                .map(reason -> Finding.fail(
                        CHECK,
                        "no handoff record can be stored and read: " + reason,
                        "the program needs the forms `get` and `put`: see docs/guides/witness.md"))
                .orElseGet(() -> timed(program, claimTime, pingTimeout));
    }

    /** Returns why a record does not come back as it was stored; empty if it does. */
    private static Optional<String> storeAndRead(WitnessStore witness, Witness.Store store, String name) {
        // Random bytes, so that the record has several lines, as a real one may.
        byte[] filler = new byte[RECORD_BYTES];
        new SecureRandom().nextBytes(filler);
        Handoff record = new Handoff(View.NONE, HexFormat.of().formatHex(filler));
        Duration timeout = WitnessRequest.Claim.TIMEOUT;
        WitnessAnswer answer = witness.put(new WitnessRequest.Put(0, timeout, store.program(), name, record))
                .join();
        if (answer instanceof WitnessAnswer.Written) {
            answer = witness.get(new WitnessRequest.Get(0, timeout, store.program(), name))
                    .join();
        }
        if (answer instanceof WitnessAnswer.Unknown unknown) {
            return Optional.of(unknown.reason());
        }
        return answer.equals(new WitnessAnswer.Found(0, record))
                ? Optional.empty()
                : Optional.of("`get` prints something else than `put` was given");
    }

    /** W2: the owner claims when half of its lease is left. */
    static Finding timed(String program, Duration took, Duration pingTimeout) {
        String found = "%s keeps the first claim, and answers in %d ms".formatted(program, took.toMillis());
        return took.compareTo(pingTimeout.dividedBy(2)) < 0
                ? Finding.ok(CHECK, found)
                : Finding.warn(
                        CHECK,
                        found + ". The owner's lease would end meanwhile",
                        "use a nearer store, or raise ping_timeout to "
                                + WitnessRequest.Claim.pingTimeoutFor(took).toMillis());
    }
}
