package flip.agent.cli.doctor;

import flip.agent.alert.AlertHook;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.script.ScriptResolver;
import flip.systems.event.RunOutcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks the hook {@code alert}. */
final class AlertCheck {
    private static final String CHECK = "alert";

    private AlertCheck() {}

    /**
     * Looks for the program. If it is one of flip's own, also checks that it has what it needs.
     *
     * @param sendsTest whether to run it, too
     */
    static List<Finding> findings(Path file, Settings settings, boolean sendsTest) {
        if (!settings.alert().isPresent()) {
            return sendsTest
                    ? List.of(Finding.fail(
                            CHECK, "the configuration file has no \"alert\" hook", "see docs/guides/monitoring.md"))
                    : List.of();
        }
        String name = settings.alert().name();
        ScriptResolver folders = new ScriptResolver(settings.scriptsDirs().folders(), settings.scriptsDirs()::trusts);
        ScriptResolver.Found found = folders.find(name);
        if (found instanceof ScriptResolver.Found.Missing) {
            return List.of(); // FaultCheck reports that.
        }
        if (!sendsTest) {
            // Only flip's own scripts are known to offer a dry run. Any other program would send a real alert.
            Optional<String> fault = found.isShipped() ? whyUnusable(file, settings) : Optional.empty();
            return List.of(fault.map(it ->
                            Finding.fail(CHECK, name + " cannot send an alert: " + it, "see docs/guides/monitoring.md"))
                    .orElse(Finding.ok(
                            CHECK, name + " is installed; `flip doctor --test-alert` sends a test alert through it")));
        }
        try (ProgramRunner programs = ProgramRunner.ofFile(settings, file)) {
            RunOutcome outcome = AlertHook.sendTest(programs, settings.self(), settings.alert())
                    .join();
            return List.of(
                    outcome instanceof RunOutcome.Succeeded
                            ? Finding.ok(CHECK, name + " has sent a test alert")
                            : Finding.fail(
                                    CHECK,
                                    name + ": " + outcome.reason(),
                                    "check the line \"alert\" in " + file
                                            + " and the script's own settings, such as alert_mail.conf, and see docs/guides/monitoring.md"));
        }
    }

    private static Optional<String> whyUnusable(Path file, Settings settings) {
        try (ProgramRunner programs = ProgramRunner.ofFile(settings, file)) {
            return Optional.of(AlertHook.dryRun(programs, settings.alert()).join())
                    .filter(it -> !(it instanceof RunOutcome.Succeeded))
                    .map(RunOutcome::reason);
        }
    }
}
