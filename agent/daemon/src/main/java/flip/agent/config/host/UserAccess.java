package flip.agent.config.host;

import flip.agent.config.json.Located;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.WrittenCluster;
import flip.agent.os.Account;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.ShellQuoting;
import flip.systems.catalog.RunAs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks that each "user" has no way to control the cluster. */
final class UserAccess {
    private final Path keyFile;
    private final Path adminSocket;
    private final Problems problems;

    UserAccess(Path keyFile, Path adminSocket, Problems problems) {
        this.keyFile = keyFile;
        this.adminSocket = adminSocket.toAbsolutePath();
        this.problems = problems;
    }

    /** Returns each "user" that a system or one of its checks names. */
    static Stream<Located<RunAs>> users(WrittenCluster.WrittenSystem system) {
        return Stream.concat(
                system.health().stream()
                        .flatMap(it -> it.check().user().stream()
                                .map(user -> new Located<>(user, it.positions().of("user")))),
                system.spec().supervision().execution().user().stream()
                        .map(user -> new Located<>(user, system.positions().of("user"))));
    }

    void check(WrittenCluster.WrittenSystem system) {
        users(system).forEach(it -> check(it.position(), it.value()));
    }

    private void check(SourcePosition position, RunAs user) {
        Account account;
        try {
            account = Account.lookUp(user.toString());
        } catch (IOException reportedByHostInspector) {
            return;
        }
        if (account.uid() != 0 && !account.isCurrent()) {
            warnIfAllowed(position, account, "-r", keyFile, "read the cluster key in");
            warnIfAllowed(position, account, "-w", adminSocket, "use the management socket");
        }
    }

    /** Tries the access, so that groups, folders and ACLs count. Only root can do that. */
    private void warnIfAllowed(SourcePosition position, Account account, String test, Path path, String action) {
        if (ProcessLauncher.run(account.command(List.of("test", test, path.toString())))
                .isOk()) {
            problems.warning(
                    position,
                    "user %s can %s %s".formatted(account.name(), action, path),
                    "Run `chown root %1$s && chmod 600 %1$s`.".formatted(ShellQuoting.quoted(path)));
        }
    }
}
