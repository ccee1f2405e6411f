package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.json.Durations;
import flip.agent.config.json.SecretMask;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptResolver.Found;
import flip.membership.protocol.Timing;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the scripts or driver of each system, its guard, and what remains when the agent is killed. */
final class SystemsCheck {
    private final List<SystemSpec> systems;
    private final ScriptResolver folders;
    private final List<String> unlisted;
    private final Timing timing;
    private final Optional<StatusReport> agent;

    SystemsCheck(List<SystemSpec> systems, Settings settings, Optional<StatusReport> agent) {
        this.systems = systems;
        ProgramAllowlist programs = ProgramAllowlist.of(
                settings.scriptsDirs(),
                Optional.of(settings.clusterSpec()),
                settings.dataDir(),
                new AgreedSpecReader(settings.self()));
        this.folders = programs.folders();
        this.unlisted = programs.leftOver();
        this.agent = agent;
        this.timing = settings.clusterSpec().configuration().timing();
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        systems.stream()
                .flatMap(it -> it.resourceAgentNames().stream())
                .distinct()
                .sorted()
                .forEach(name -> resourceAgent(name).ifPresent(findings::add));
        unlisted.forEach(found -> findings.add(Finding.fail("programs", found, "add it to \"programs\"")));
        systems.stream().map(this::checkCleanup).forEach(findings::add);
        systems.stream()
                .filter(spec -> Guarantees.hasLongDefaultGuard(spec, timing))
                .map(SystemsCheck::longGuard)
                .forEach(findings::add);
        return findings;
    }

    private static Finding longGuard(SystemSpec spec) {
        return Finding.warn(
                "guard of " + spec.name(),
                "is %s, the time limit of its \"down\" script, so a failover after a crash waits that long"
                        .formatted(Durations.spelled(spec.ownGuard())),
                Guarantees.GUARD_REMEDY);
    }

    /** {@link FaultCheck} reports a missing script, unless that is flip's own driver of jobs. */
    private Optional<Finding> resourceAgent(String name) {
        String check = "script " + SecretMask.inProgram(name);
        return switch (folders.find(name)) {
            case Found.Script script -> Optional.of(Finding.ok(check, "is " + script.file()));
            case Found.Missing missing ->
                Optional.of(Finding.fail(check, missing.reason(), "")).filter(_ -> name.equals(ResourceAgent.JOBS));
        };
    }

    private Finding checkCleanup(SystemSpec spec) {
        String check = "system " + spec.name();
        String down = spec.policy() == SystemSpec.NoQuorumPolicy.STOP
                ? "the script helper runs \"down\" if the agent is killed or hangs"
                : "\"down\" does not run until `flip release` if the agent is killed";
        if (!(spec.firstStep() instanceof ResourceAgent.Driver driver)) {
            String found = "is held by scripts, and " + down;
            return WatchedAddresses.isBuiltIn(spec)
                    ? Finding.warn(check, found, "use \"driver\": \"ip_driver\" instead of \"alive\" and \"down\"")
                    : Finding.ok(check, found);
        }
        String found = "is held by driver "
                + SecretMask.inProgram(driver.named())
                + ", which releases it when the agent dies"
                + (spec.has(Step.SCRIPTS) ? "; " + down : "");
        Optional<DriverReport> report =
                agent.flatMap(it -> Optional.ofNullable(it.drivers().get(driver.named())));
        if (report.isEmpty()) {
            return Finding.ok(check, found);
        }
        DriverReport state = report.get();
        if (state.state().equals(DriverReport.READY)) {
            return Finding.ok(check, state.words().isEmpty() ? found : found + " (" + state.words() + ")");
        }
        return Finding.fail(
                check,
                "driver "
                        + SecretMask.inProgram(driver.named())
                        + " is "
                        + state.state()
                        + (state.trouble().isEmpty() ? "" : ": " + state.trouble()),
                "read the agent's log");
    }
}
