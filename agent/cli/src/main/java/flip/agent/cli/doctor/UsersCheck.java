package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.config.host.FileOnHost;
import flip.agent.config.value.Settings;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the users of checks, scripts and jobs, and whether these lack a privilege. */
final class UsersCheck {
    private UsersCheck() {}

    /** Finds the users who can control the cluster. */
    static List<Finding> ofFile(Path file, Settings settings) {
        if (!Files.isRegularFile(file)) {
            return List.of(); // A pipe cannot be read again.
        }
        try {
            return new FileOnHost(file, settings)
                    .accessWarnings().stream()
                            .map(it -> Finding.warn("user", it.line(), ""))
                            .toList();
        } catch (IOException e) {
            return List.of(Finding.fail("user", "cannot read " + file + " again: " + e.getMessage(), ""));
        }
    }

    /**
     * Lists the checks, scripts and jobs that fail under the running agent. Only there do they run with its privileges
     * and in its sandbox, and a message names the remedy if one of those is the cause.
     */
    static List<Finding> ofAgent(StatusReport report) {
        Set<ProblemCode> codes = EnumSet.of(
                ProblemCode.UNFIT, ProblemCode.SCRIPT_FAILED, ProblemCode.NOTIFY_FAILED, ProblemCode.PROGRAM_MISSING);
        return Stream.concat(report.problems().stream(), report.warnings().stream())
                .filter(it -> codes.contains(it.code())
                        && report.server().equals(it.fields().get("server")))
                .map(it -> Finding.fail("agent", it.message(), it.remedy()))
                .toList();
    }
}
