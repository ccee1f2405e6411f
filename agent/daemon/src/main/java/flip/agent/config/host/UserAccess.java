package flip.agent.config.host;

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

/** Checks that each "user" exists on this host, and has no way to control the cluster. */
final class UserAccess {
    private final Path keyFile;
    private final Path adminSocket;
    private final Problems problems;

    UserAccess(Path keyFile, Path adminSocket, Problems problems) {
        this.keyFile = keyFile;
        this.adminSocket = adminSocket.toAbsolutePath();
        this.problems = problems;
    }

    void check(WrittenCluster.WrittenSystem system) {
        system.health()
                .forEach(it ->
                        it.check().user().ifPresent(user -> check(it.positions().of("user"), user)));
        system.spec()
                .supervision()
                .execution()
                .user()
                .ifPresent(user -> check(system.positions().of("user"), user));
    }

    private void check(SourcePosition position, RunAs user) {
        try {
            Account account = Account.lookUp(user.toString());
            if (account.uid() != 0 && !account.isCurrent()) {
                warnIfAllowed(position, account, "-r", keyFile, "read the cluster key in");
                warnIfAllowed(position, account, "-w", adminSocket, "use the management socket");
            }
        } catch (IOException e) {
            problems.error(position, String.valueOf(e.getMessage()), "");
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
