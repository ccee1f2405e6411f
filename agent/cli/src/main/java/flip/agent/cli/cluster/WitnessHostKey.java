package flip.agent.cli.cluster;

import com.google.common.base.Splitter;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.FileAccess;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * Decides which key the witness's host must show before {@code flip witness} logs in, and pins that key for the agent.
 *
 * <p>The operator may type a password there, so a host that is known must never count as a first contact, whatever
 * {@code StrictHostKeyChecking} says. A key that flip has pinned comes first, because the operator's own ssh may have
 * accepted another one without a question. Otherwise the keys in the operator's {@code known_hosts} count.
 */
final class WitnessHostKey {
    /** The exit code of {@code ssh-keygen -F} for a host that is not in the file. */
    private static final int NOT_FOUND = 1;

    private final Path pinnedFile;
    private final Path draft;

    /** The name under which the agent's ssh looks the host up. */
    private final String name;

    /** The name under which the operator's ssh does, which a {@code HostKeyAlias} changes. */
    private final String ownName;

    private final boolean isPinned;
    private final List<String> ownKeys = new ArrayList<>();
    private final List<String> commandsToForget = new ArrayList<>();

    /**
     * Looks the host up in all files.
     *
     * @param settings those of the operator's ssh for the host, as {@code ssh -G} prints them
     */
    WitnessHostKey(Map<String, String> settings, Path pinnedFile) throws CliException, IOException {
        this.pinnedFile = pinnedFile;
        String host = settings.getOrDefault("hostname", "");
        String port = settings.getOrDefault("port", "");
        name = port.equals("22") ? host : "[" + host + "]:" + port;
        ownName = settings.getOrDefault("hostkeyalias", name);

        isPinned = !keys(name, pinnedFile).isEmpty();
        if (isPinned) {
            commandsToForget.add("rm " + pinnedFile);
        }
        String files = settings.getOrDefault("userknownhostsfile", "") + " "
                + settings.getOrDefault("globalknownhostsfile", "");
        for (String each : Splitter.on(' ').omitEmptyStrings().split(files)) {
            Path file =
                    Path.of(each.replaceFirst("^~(?=/)", Matcher.quoteReplacement(System.getProperty("user.home"))));
            if (ownKeys.addAll(keys(ownName, file))) {
                commandsToForget.add(
                        "ssh-keygen -R %s -f %s".formatted(ShellQuoting.quoted(ownName), ShellQuoting.quoted(file)));
            }
        }
        draft = Files.createTempFile(FileAccess.folderOf(pinnedFile), ".witness", "");
        draft.toFile().deleteOnExit(); // The operator may answer ssh with Ctrl-C.
    }

    /** Returns the options for the login. At a first contact, they make ssh write the key into the draft. */
    List<String> sshOptions() {
        List<String> options = new ArrayList<>(List.of("-oUpdateHostKeys=no"));
        if (!commandsToForget.isEmpty()) {
            options.add("-oStrictHostKeyChecking=yes");
        }
        if (isPinned || ownKeys.isEmpty()) {
            options.add("-oUserKnownHostsFile=" + (isPinned ? pinnedFile : draft));
            options.add("-oGlobalKnownHostsFile=/dev/null");
            if (!ownName.equals(name)) {
                options.add("-oHostKeyAlias=" + name);
            }
        }
        return options;
    }

    /** Returns the advice for a login that has failed, which is empty at a first contact. */
    String advice() {
        return commandsToForget.isEmpty()
                ? ""
                : ". If ssh has refused the host's key, another machine may be answering in its place."
                        + " If you know that the host was rebuilt, delete its old key, and try again: "
                        + String.join("; ", commandsToForget);
    }

    /** Stores the key for the agent. Call this only after the login has worked. */
    void pin() throws IOException {
        if (!isPinned) {
            if (!ownKeys.isEmpty()) {
                Files.write(draft, ownKeys);
            }
            Files.move(draft, pinnedFile, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the lines of a file that match a host, each with {@link #name} in place of its list of hosts. */
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> keys(String host, Path file) throws CliException {
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        ProcessLauncher.Result found = ProcessLauncher.run(List.of("ssh-keygen", "-F", host, "-f", file.toString()));
        if (!found.isOk() && found.code() != NOT_FOUND) {
            throw new CliException(ExitCode.FAILED, file + " cannot be read: " + found.errorMessage());
        }
        // ssh-keygen prints a comment before each match. Any other line is a warning.
        List<String> lines = found.output().lines().toList();
        List<String> keys = new ArrayList<>();
        for (int i = 1; i < lines.size(); i++) {
            if (lines.get(i - 1).startsWith("# Host ")) {
                keys.add(lines.get(i).strip().replaceFirst("^(@\\S+\\s+)?\\S+", "$1" + Matcher.quoteReplacement(name)));
            }
        }
        return keys;
    }
}
