package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.config.HostRequirements;
import flip.agent.config.Settings;
import flip.agent.config.json.Problem;
import flip.agent.os.Account;
import flip.agent.os.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks the users of checks, scripts and jobs, and whether these lack a privilege. */
final class UsersCheck {
    private UsersCheck() {}

    /** Finds unknown users, and users who can control the cluster. */
    static List<Finding> ofFile(Path file, Settings settings) {
        if (!Files.isRegularFile(file)) {
            return List.of(); // A pipe cannot be read again.
        }
        try {
            return HostRequirements.ofUsers(file, settings).stream()
                    .map(UsersCheck::finding)
                    .toList();
        } catch (IOException e) {
            return List.of(Finding.fail("user", "cannot read " + file + " again: " + e.getMessage(), ""));
        }
    }

    /** Only the agent knows its privileges and its sandbox. Its messages include the remedy. */
    static List<Finding> ofAgent(StatusReport report) {
        return Stream.concat(report.problems().stream(), report.warnings().stream())
                .filter(it -> it.message().contains(Account.ERROR_PREFIX)
                        || it.message().contains(Sandbox.ERROR_PREFIX))
                .map(it -> Finding.fail("privileges", it.message(), ""))
                .toList();
    }

    private static Finding finding(Problem problem) {
        return problem.isError() ? Finding.fail("user", problem.line(), "") : Finding.warn("user", problem.line(), "");
    }
}
