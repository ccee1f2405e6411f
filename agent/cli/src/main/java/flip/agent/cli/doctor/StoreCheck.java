package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.witness.StoreTrial;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessRequest;
import flip.systems.diagnosis.ProblemCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Tries claims and a handoff record at the store that is the witness. */
final class StoreCheck {
    private static final String CHECK = "witness";

    /** Each of the four single requests may take as long as a claim, and so may the races together. */
    private static final Duration TIMEOUT = WitnessRequest.Claim.TIMEOUT.multipliedBy(5);

    private StoreCheck() {}

    /** There is no finding unless this server votes beside a store. */
    static List<Finding> ofFile(Path file, Settings settings) {
        ClusterConfig configuration = settings.clusterSpec().configuration();
        if (!(configuration.witness() instanceof Witness.Store store)
                || !settings.server().voter()) {
            return List.of();
        }
        try (ProgramRunner programs = ProgramRunner.ofFile(settings, file)) {
            return run(
                    new StoreTrial(programs, store, TIMEOUT),
                    store.program().get(0),
                    configuration.timing().pingTimeout());
        }
    }

    /** Only the agent may run in a sandbox. It also compares its result with that of the other server. */
    static List<Finding> ofAgent(StatusReport report) {
        return report.problems().stream()
                .filter(it -> it.code() == ProblemCode.WITNESS_UNREACHED || it.code() == ProblemCode.WITNESS_SPLIT)
                .map(it -> Finding.fail(
                        CHECK,
                        "the agent reports: " + it.message(),
                        it.code() == ProblemCode.WITNESS_SPLIT ? it.remedy() : ""))
                .toList();
    }

    private static List<Finding> run(StoreTrial trial, String program, Duration pingTimeout) {
        return trial.claimTwice()
                .map(reason -> Finding.fail(
                        CHECK,
                        reason,
                        program.equals("witness_ssh")
                                ? "if the account is new or its host was reinstalled, run `flip witness USER@HOST`, and copy /etc/flip/witness_* to the other server (docs/guides/witness.md)"
                                : "set up the storage witness as described in docs/guides/witness.md"))
                .or(() -> trial.storeAndReadRecord()
                        .map(reason -> Finding.fail(
                                CHECK,
                                "cannot write and read back a handoff record: " + reason,
                                "the witness program must support `get` and `put`: see docs/reference/witness.md")))
                .or(() -> trial.race()
                        .map(reason -> Finding.fail(
                                CHECK,
                                reason,
                                "upgrade the storage service, or use another witness: see docs/guides/witness.md")))
                .map(List::of)
                .orElseGet(() -> List.of(ofRaces(trial, program), timed(program, trial.claimTime(), pingTimeout)));
    }

    private static Finding ofRaces(StoreTrial trial, String program) {
        return trial.doubt()
                .map(why -> Finding.warn(
                        CHECK,
                        "cannot tell whether " + program + " is safe, because " + why,
                        "run `flip doctor` again later, and look for a rate limit or a slow witness"))
                .orElseGet(() -> Finding.ok(
                        CHECK,
                        "%s has named one winner in each of %d races between two claims"
                                .formatted(program, StoreTrial.RACES)));
    }

    /** W2: the owner asks for the casting vote when half of its lease is left. */
    static Finding timed(String program, Duration took, Duration pingTimeout) {
        String found = "%s answers in %d ms".formatted(program, took.toMillis());
        return took.compareTo(pingTimeout.dividedBy(2)) < 0
                ? Finding.ok(CHECK, found)
                : Finding.warn(
                        CHECK,
                        found + ". That is so slow that the owner's lease would expire while it waits",
                        "use a witness that answers faster, or raise ping_timeout to "
                                + WitnessRequest.Claim.pingTimeoutFor(took).toMillis());
    }
}
