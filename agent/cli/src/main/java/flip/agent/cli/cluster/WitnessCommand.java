package flip.agent.cli.cluster;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.host.DefaultPaths;
import flip.agent.os.FileAccess;
import flip.agent.os.IoErrors;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.ShellQuoting;
import flip.membership.witness.WitnessRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prepares an ssh account as the storage witness, and writes the files with which {@code witness_ssh} logs in. */
@Command(
        name = "witness",
        description = {
            "Prepares an ssh account on a third host as the witness.",
            "You confirm the host's key and log in once, as with ssh-copy-id. If flip or your ssh already knows the host, any other key is refused. flip then adds a key to the account that can run only its small witness script, and writes the files witness_* to /etc/flip, which the other server needs as well.",
            "An existing key and the objects in the witness are kept, so you can repeat the command after the witness's host was rebuilt. A rebuilt witness has forgotten who has the casting vote, so flip then asks for confirmation unless the two servers are in contact."
        },
        exitCodeList = {"0:The witness is prepared, and has passed a test.", "1:It could not be prepared."},
        footer = {"  flip witness ann@192.0.2.10", "  flip witness ssh://ann@nas.example.com:2222"})
final class WitnessCommand implements Callable<Integer> {
    private static final Path FOLDER = FileAccess.folderOf(Path.of(ConfigurationFile.DEFAULT_PATH));
    private static final Path KEY = FOLDER.resolve("witness_key");
    private static final Path KNOWN_HOSTS = FOLDER.resolve("witness_known_hosts");
    private static final Path CONF = FOLDER.resolve("witness_ssh.conf");
    private static final Duration TEST_TIMEOUT = WitnessRequest.Claim.TIMEOUT;

    /** The default key exchange takes twice as long, and a failover may have to wait for a login. */
    private static final String SETTINGS = """
            HostName %s
            Port %s
            User %s
            IdentityFile %s
            UserKnownHostsFile %s
            KexAlgorithms curve25519-sha256
            """;

    /**
     * Runs on the witness, and reads the script from standard input. The empty line protects a last key that has no
     * line feed.
     */
    private static final String INSTALL = "umask 077 && mkdir -p .ssh flip-witness && cat >flip-witness/.script"
            + " && mv flip-witness/.script flip-witness/witness_claim.sh && touch .ssh/authorized_keys"
            + " && { grep -qxF %1$s .ssh/authorized_keys || printf '\\n%%s\\n' %1$s >>.ssh/authorized_keys; }";

    @Parameters(paramLabel = "USER@HOST", description = "The account. It needs no privileges.")
    private String account = "";

    @Mixin
    private final ConfirmationPrompt confirmation;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Where ssh connects to, after it has applied the user's own settings, such as an alias for the host. */
    private record Destination(String host, String port, String user) {
        static Destination of(Map<String, String> settings) {
            return new Destination(
                    settings.getOrDefault("hostname", ""),
                    settings.getOrDefault("port", ""),
                    settings.getOrDefault("user", ""));
        }
    }

    WitnessCommand(InputStream in) {
        confirmation = new ConfirmationPrompt(in);
    }

    @Override
    public Integer call() throws CliException, InterruptedException {
        if (!account.matches("(ssh://)?[^\\s@-][^\\s@]*@\\S+")) {
            throw new CliException(
                    ExitCode.USAGE, "\"" + account + "\" is not an account: write USER@HOST, as in ann@192.0.2.10");
        }
        if (!Files.isWritable(FOLDER)) {
            throw new CliException(ExitCode.FAILED, FOLDER + " cannot be written: install flip, and run this as root");
        }
        Map<String, String> settings = sshSettings(account);
        Destination destination = Destination.of(settings);
        try {
            // The operator may have added settings, such as a jump host, so the file is kept if it leads to that
            // account.
            boolean isSame = Files.exists(CONF)
                    && destination.equals(Destination.of(sshSettings("-F", CONF.toString(), "witness")));
            requireNoSecondWinner(isSame);
            if (Files.notExists(KEY)) {
                require(
                        ProcessLauncher.run(List.of(
                                "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "flip", "-f", KEY.toString())),
                        "no key can be made");
            }
            install(new WitnessHostKey(settings, KNOWN_HOSTS));
            if (!isSame) {
                Path draft = Files.createTempFile(FOLDER, ".witness", "");
                Files.writeString(
                        draft,
                        SETTINGS.formatted(
                                destination.host(), destination.port(), destination.user(), KEY, KNOWN_HOSTS));
                Files.move(draft, CONF, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "the witness is not prepared: " + IoErrors.reason(e));
        }
        String script = DefaultPaths.shippedScripts().resolve("witness_ssh.sh").toString();
        require(
                ProcessLauncher.run(List.of(script, "flip-setup", "test"), TEST_TIMEOUT),
                "the key was added, but the witness fails its test");
        PrintWriter out = spec.commandLine().getOut();
        out.println(account + " is ready as the witness. The other server needs the same files:");
        out.println("  scp -p " + FOLDER + "/witness_* root@SERVER:" + FOLDER + "/");
        return 0;
    }

    /**
     * Suppose that the other server has the casting vote, and still serves behind a network partition. An empty witness
     * would give that vote to this server as well, which is a split brain. The same can happen for as long as the two
     * servers use different witnesses.
     */
    private void requireNoSecondWinner(boolean isSameAccount) throws CliException, IOException {
        String[] state = DefaultPaths.notesDir(Path.of(ConfigurationFile.DEFAULT_PATH))
                .toFile()
                .list();
        if (Files.notExists(CONF) || state == null || state.length == 0) {
            return;
        }
        PrintWriter err = spec.commandLine().getErr();
        if (!isSameAccount) {
            err.println(
                    "This is another account than the present witness. Until the other server has the new files, too, both servers could get the casting vote.");
            confirmation.require("Is the other server's agent stopped?");
        } else if (!isInContact()) {
            err.println(
                    "This server is not in contact with the other one. If the witness has lost its files, and the other server is still running, both servers could get the casting vote.");
            confirmation.require("Is the other server switched off, or its agent stopped?");
        }
    }

    private static boolean isInContact() {
        try {
            return new AdminClient().status().servers().values().stream().allMatch(it -> it.reached() || !it.voter());
        } catch (CliException noAgent) {
            return false;
        }
    }

    /** Logs in with the operator's own credentials. The host's key is kept only if that works. */
    private void install(WitnessHostKey hostKey) throws CliException, IOException, InterruptedException {
        String publicKey = require(
                        ProcessLauncher.run(List.of("ssh-keygen", "-y", "-f", KEY.toString())), KEY + " cannot be read")
                .strip();
        String line = "restrict,command=\"cd flip-witness && sh witness_claim.sh\" " + publicKey;
        List<String> command = new ArrayList<>(List.of("ssh", "-T", "-S", "none", "-oConnectTimeout=10"));
        command.addAll(hostKey.sshOptions());
        command.addAll(List.of(account, INSTALL.formatted(ShellQuoting.quoted(line))));
        int code = new ProcessBuilder(command)
                .inheritIO()
                .redirectInput(DefaultPaths.shippedScripts()
                        .resolve("lib/witness_claim.sh")
                        .toFile())
                .start()
                .waitFor();
        if (code != 0) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the witness is not prepared, because `ssh " + account + "` has failed: see its message above"
                            + hostKey.advice());
        }
        hostKey.pin();
    }

    /** Returns the settings that ssh would use with these arguments. */
    private static Map<String, String> sshSettings(String... arguments) throws CliException {
        List<String> command = Stream.concat(Stream.of("ssh", "-T", "-G"), Stream.of(arguments))
                .toList();
        Map<String, String> settings = new HashMap<>();
        for (String line : require(ProcessLauncher.run(command), "ssh cannot be used")
                .lines()
                .toList()) {
            List<String> words = Splitter.on(' ').limit(2).splitToList(line);
            settings.put(words.get(0), Iterables.getLast(words));
        }
        return settings;
    }

    private static String require(ProcessLauncher.Result result, String failure) throws CliException {
        if (!result.isOk()) {
            throw new CliException(ExitCode.FAILED, failure + ": " + result.errorMessage());
        }
        return result.output();
    }
}
