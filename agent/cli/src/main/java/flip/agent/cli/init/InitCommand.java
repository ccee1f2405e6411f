package flip.agent.cli.init;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.WitnessOption;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.host.HostAddress;
import flip.agent.config.host.HostFault;
import flip.agent.config.host.HostSubnets;
import flip.agent.config.json.Problem;
import flip.agent.config.value.SharedSecrets;
import flip.agent.config.value.Tiebreaker;
import flip.agent.os.FileAccess;
import flip.agent.os.FlipVersion;
import flip.agent.os.Interfaces;
import flip.agent.os.IoErrors;
import flip.agent.os.IpAddress;
import flip.agent.unit.UnitNames;
import flip.membership.protocol.Witness;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes the configuration of a new cluster. */
@Command(
        name = "init",
        description = {
            "Writes the configuration of a new cluster.",
            "The file is the same for all servers, and contains a new cluster key. On a terminal, flip"
                    + " asks for anything that the command line leaves out.",
            "Two servers alone cannot tell whether the other one has failed or only the network between"
                    + " them. They need a tiebreaker: a witness, or a third server that only votes (an arbiter)."
        },
        exitCodeList = {"0:The file is written.", "1:It could not be written, or already exists."},
        footer = {
            "  flip init web1=10.0.0.1 web2=10.0.0.2 --witness ssh \\",
            "      --address 10.0.0.50 --interface eth0 \\",
            "      --check http://127.0.0.1:8404/health \\",
            "      --mail-to ops@example.com --mail-server mail.example.com",
            "  flip init web1=10.0.0.1 web2=10.0.0.2 arbiter=10.0.0.3 \\",
            "      --address 10.0.0.50 --interface eth0",
            "  flip init app1=10.0.0.1 app2=10.0.0.2 --witness ssh --unit worker.service",
            "  flip init app1=10.0.0.1 app2=10.0.0.2 app3=10.0.0.3 --elections-only"
        })
public final class InitCommand implements Callable<Integer> {
    private static final String EXAMPLE =
            "flip init web1=10.0.0.1 web2=10.0.0.2 --witness ssh --address 10.0.0.50 --interface eth0";

    private static final Pattern MAIL_SERVER =
            Pattern.compile("(smtps?://)?([\\w.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?");
    private static final Pattern MAIL_ADDRESS = Pattern.compile("[\\w.%+=-]+@[\\w.-]+");

    private static final int PAIR = 2;
    private static final String WITNESS_QUESTION = """
            Two servers need a tiebreaker. Which one can you give them?
              ssh         an account on any third host        prevents a split brain
              s3          an S3 bucket                        prevents a split brain
              dir         a directory that both have mounted  prevents a split brain
              gateway=IP  their router, as a last resort      split brain is possible
            Or enter a small third server that only votes, as in arbiter=10.0.0.3.""";

    private static final Splitter WORDS = Splitter.on(CharMatcher.anyOf(" ,\t")).omitEmptyStrings();

    /** A comma separates servers only before the next NAME=. Elsewhere it separates addresses. */
    private static final Splitter SERVERS =
            Splitter.onPattern(",?\\s+|,$|,(?=[^,\\s]*=)").omitEmptyStrings();

    private final InputStream in;
    private final BooleanSupplier isTerminal;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "NAME=IP",
            arity = "0..*",
            description = "The servers. If there are three or more, the last one is an arbiter, which only"
                    + " votes and can be a small machine. For several networks, write"
                    + " web1=10.0.0.1,10.1.0.1.")
    private List<String> servers = List.of();

    @Option(
            names = "--address",
            paramLabel = "IP",
            split = ",",
            description = "A floating IP that moves between the servers, as in 10.0.0.50 or 10.0.0.50/24. Repeat the"
                    + " option for more addresses.")
    private List<String> addresses = List.of();

    @Option(
            names = "--interface",
            paramLabel = "NAME",
            description = "The network interface for the floating IPs, as in eth0.")
    private String networkInterface = "";

    @Option(
            names = "--check",
            paramLabel = "URL",
            description = "A health check. A server counts as healthy only while this URL answers on it, as in"
                    + " http://127.0.0.1/health.")
    private String checkUrl = "";

    @Option(
            names = "--unit",
            paramLabel = "UNIT",
            description =
                    "A service of systemd that runs on one server at a time, as in worker.service. With --address, it runs on the server that holds the addresses.")
    private String unit = "";

    @Option(
            names = "--mail-to",
            paramLabel = "ADDRESS",
            split = ",",
            description = "Who gets an email after a failover, and when a fault lasts. This needs --mail-server.")
    private List<String> mailRecipients = List.of();

    @Option(
            names = "--mail-server",
            paramLabel = "HOST",
            description =
                    "The SMTP server for those emails, as in mail.example.com, mail.example.com:587 or smtps://mail.example.com.")
    private String mailServer = "";

    @Option(
            names = "--mail-from",
            paramLabel = "ADDRESS",
            description = "Their sender. Default: flip@ and the domain of the first recipient.")
    private Optional<String> mailSender = Optional.empty();

    @Option(names = "--port", paramLabel = "PORT", description = "The port of the servers, for UDP and TCP (2200).")
    private int port = 2200;

    @Option(names = "--witness", paramLabel = "KIND", description = WitnessOption.DESCRIPTION)
    private Optional<String> witness = Optional.empty();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description =
                    "The timings: lan, fast, vm or wan. With vm, a server keeps its addresses through a longer stall, as during"
                            + " a backup, and in return a failover comes later.")
    private String profile = "";

    @Option(names = "--no-arbiter", description = "Let all servers hold addresses, including the last one.")
    private boolean noArbiter;

    @Option(
            names = "--elections-only",
            description = "Set up a cluster without floating IPs, in which your programs elect their leaders.")
    private boolean electionsOnly;

    @Option(
            names = {"-o", "-c", "--config"},
            paramLabel = "FILE",
            description = "The file to write (" + ConfigurationFile.DEFAULT_PATH + ").")
    private Path file = Path.of(ConfigurationFile.DEFAULT_PATH);

    @Option(names = "--force", description = "Replace an existing file. This also replaces its cluster key.")
    private boolean force;

    /** The command; it asks where the answers come from a terminal. */
    public InitCommand(InputStream in, BooleanSupplier isTerminal) {
        this.in = in;
        this.isTerminal = isTerminal;
    }

    @Override
    public Integer call() throws CliException {
        Path target = file.toAbsolutePath().normalize();
        if (!force && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new CliException(
                    ExitCode.FAILED,
                    target
                            + " already exists and was not changed: choose another file with -o, or use"
                            + " --force to replace it and its cluster key");
        }
        if (Files.isDirectory(target)) {
            throw refused(target + " is a directory: give the path of a file with -o");
        }
        NewCluster cluster;
        try {
            requireWritable(target); // The operator should not answer questions in vain.
            cluster = cluster();
            Path draft = draft(target);
            Files.writeString(draft, cluster.toJson(SharedSecrets.random()));
            moveIntoPlace(draft, target);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    target + " cannot be written: " + IoErrors.reason(e)
                            + ": run this as root, or choose another file with -o");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(target + " is written.");
        out.println(cluster.summary());
        subnetMismatches(cluster).forEach(it -> out.println("warning: " + it.sentence()));
        out.println();
        new NextSteps(target, FlipVersion.sourceTree(), Interfaces::hasAddress)
                .lines(cluster)
                .forEach(out::println);
        out.flush();
        return 0;
    }

    /** Tries to write beside the target, and leaves nothing behind. */
    private static void requireWritable(Path target) throws IOException {
        Path folder = FileAccess.folderOf(target);
        boolean existed = Files.exists(folder);
        Files.delete(draft(target));
        if (!existed) {
            Files.delete(folder);
        }
    }

    /** A new file beside the target, which only its owner may read. */
    private static Path draft(Path target) throws IOException {
        Path folder = FileAccess.folderOf(target);
        if (!Files.exists(folder)) {
            Files.createDirectory(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        }
        return Files.createTempFile(folder, "flip-", ".new");
    }

    /** Moves the draft to its place. Somebody may have written a file there since the first look. */
    private void moveIntoPlace(Path draft, Path target) throws IOException {
        CopyOption[] how = force ? new CopyOption[] {REPLACE_EXISTING} : new CopyOption[0];
        try {
            Files.move(draft, target, how);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private NewCluster cluster() throws CliException, IOException {
        if (electionsOnly && !(addresses.isEmpty() && networkInterface.isEmpty() && checkUrl.isEmpty())) {
            throw refused("--elections-only cannot be combined with --address, --interface or --check: leave"
                    + " it out, because a cluster with addresses supports elections too");
        }
        var _ = alert(); // A wrong option would otherwise fail each answer to the questions.
        checkUnit();
        boolean needsAddress =
                !electionsOnly && (unit.isEmpty() || !addresses.isEmpty() || !networkInterface.isEmpty());
        boolean lacksAddress = needsAddress && (addresses.isEmpty() || networkInterface.isEmpty());
        if (!isTerminal.getAsBoolean() && (servers.isEmpty() || lacksAddress)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "there is no terminal on which to ask for the missing values: give the servers,"
                            + " --address and --interface, as in `"
                            + EXAMPLE
                            + "`; or the servers and --elections-only");
        }
        List<String> device = networkInterface.isEmpty() ? List.of() : List.of(networkInterface);
        BufferedReader typed = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        List<String> named = answer(
                servers,
                typed,
                "Which servers are there, as in web1=10.0.0.1 web2=10.0.0.2?"
                        + (electionsOnly || noArbiter ? "" : " If there are three or more, the last one only votes."),
                words -> withoutAddresses(new Votes(words, Witness.NONE)));
        Votes all = votes(named, typed);
        if (!needsAddress) {
            return withoutAddresses(all);
        }
        List<String> moving = answer(
                addresses,
                typed,
                "Which floating IPs should move between them, as in 10.0.0.50?",
                words -> checked(all, words, "eth0")); // Any name will do, because the real one is asked for next.
        List<String> name = answer(
                device,
                typed,
                "Which network interface should carry these addresses, as in eth0?",
                words -> checked(all, moving, String.join(" ", words)));
        return checked(all, moving, name.get(0));
    }

    private void checkUnit() throws CliException {
        if (unit.isEmpty()) {
            return;
        }
        if (electionsOnly) {
            throw refused(
                    "--elections-only cannot be combined with --unit: leave it out, because every cluster supports elections");
        }
        if (!UnitNames.isSupported(unit) || UnitNames.isTemplate(unit)) {
            throw refused("--unit needs the full name of one service, as in worker.service or worker@mail.service");
        }
        if (!checkUrl.isEmpty()) {
            throw refused("--check would fail on every standby, because the unit runs only on the owner: leave it out,"
                    + " and write \"check\": {\"http\": \"URL\"} beside \"unit\" in the file");
        }
    }

    /** The servers as NAME=IP, and their witness. */
    private record Votes(List<String> servers, Witness witness) {}

    /** Finds the third vote of two servers: in the option, or else by a question. */
    private Votes votes(List<String> named, BufferedReader typed) throws CliException, IOException {
        if (named.size() > PAIR) {
            if (witness.isPresent()) {
                throw refused("a witness is for two servers, not for " + named.size() + ": leave --witness out");
            }
            return new Votes(named, Witness.NONE);
        }
        if (witness.isPresent()) {
            return withWitness(named, witness.get());
        }
        if (!isTerminal.getAsBoolean()) {
            throw refused(
                    "two servers need a tiebreaker to tell a failed server from a network partition: add --witness "
                            + WitnessOption.CHOICES
                            + ". Or add a small third server at the end, as in arbiter=10.0.0.3");
        }
        return withThirdVote(
                named,
                answer(List.of(), typed, WITNESS_QUESTION, words -> withoutAddresses(withThirdVote(named, words))));
    }

    private Votes withThirdVote(List<String> pair, List<String> answer) throws CliException {
        String first = answer.get(0);
        if (first.contains("=") && !first.startsWith("gateway=")) {
            return new Votes(Stream.concat(pair.stream(), answer.stream()).toList(), Witness.NONE);
        }
        return withWitness(pair, String.join(" ", answer));
    }

    private Votes withWitness(List<String> pair, String kind) throws CliException {
        Witness chosen = WitnessOption.parse(kind);
        if (chosen instanceof Witness.Gateway gateway) {
            if (electionsOnly) {
                throw refused("an election must never have two leaders, and a gateway witness cannot guarantee that:"
                        + " use a storage witness (ssh, s3 or dir)");
            }
            if (!unit.isEmpty()) {
                throw refused(
                        "a unit must never run twice, and a gateway witness cannot guarantee that: use a storage witness (ssh, s3 or dir)");
            }
            // The gateway is checked now. Otherwise a wrong one would fail each answer to the next question.
            Optional<IpAddress> address = IpAddress.parseVirtual(gateway.address());
            if (address.isEmpty()
                    || address.get().isLoopback()
                    || pair.stream().anyMatch(it -> hasHost(it, address.get()))) {
                throw refused(gateway.address()
                        + " cannot be the gateway: give the address of the router, as in gateway=10.0.0.254");
            }
        }
        return new Votes(pair, chosen);
    }

    private static boolean hasHost(String server, IpAddress address) {
        return Splitter.on(CharMatcher.anyOf("=,"))
                .splitToStream(server)
                .skip(1)
                .map(IpAddress::parse)
                .anyMatch(Optional.of(address)::equals);
    }

    /** Makes a cluster of some words, or says in one sentence why they cannot be used. */
    private interface Check {
        NewCluster of(List<String> words) throws CliException;
    }

    /** The words that are given, or else asked for until they can be used. */
    private List<String> answer(List<String> given, BufferedReader typed, String question, Check check)
            throws CliException, IOException {
        if (!given.isEmpty()) {
            check.of(given);
            return given;
        }
        PrintWriter out = spec.commandLine().getOut();
        while (true) {
            out.print(question + "\n> ");
            out.flush();
            String line = typed.readLine();
            if (line == null) {
                out.println();
                throw new CliException(ExitCode.FAILED, "the input ended without an answer, so nothing was written");
            }
            List<String> words = (line.contains("=") ? SERVERS : WORDS).splitToList(line);
            try {
                if (!words.isEmpty()) {
                    check.of(words);
                    return words;
                }
            } catch (CliException e) {
                out.println("  " + e.getMessage());
            }
        }
    }

    private NewCluster withoutAddresses(Votes votes) throws CliException {
        return checked(votes, List.of(), "");
    }

    /** The cluster, if its configuration has no error. */
    private NewCluster checked(Votes votes, List<String> addresses, String device) throws CliException {
        Map<String, String> all = new LinkedHashMap<>();
        for (String server : votes.servers()) {
            List<String> parts = Splitter.on('=').limit(2).splitToList(server);
            if (parts.size() < 2) {
                throw refused("\"" + server + "\" is not a server: write NAME=IP, as in web1=10.0.0.1");
            }
            if (all.put(parts.get(0), parts.get(1)) != null) {
                throw refused("two servers have the name " + parts.get(0) + ": give each its own");
            }
        }
        if (all.size() < PAIR) {
            throw refused("a cluster needs at least two servers, not " + all.size());
        }
        // A gateway is refused without an address, and that may still be asked for.
        boolean defersGateway = addresses.isEmpty() && votes.witness() instanceof Witness.Gateway;
        NewCluster cluster = new NewCluster(
                ImmutableMap.copyOf(all),
                !noArbiter && all.size() > PAIR,
                port,
                ImmutableList.copyOf(addresses),
                device,
                checkUrl,
                unit,
                alert(),
                defersGateway ? Witness.NONE : votes.witness(),
                profile);
        String json = cluster.toJson(SharedSecrets.random());
        for (Problem problem : ConfigurationFile.read(json, file, new LocalIdSource.Anyone(), true)
                .problems()) {
            if (problem.isError()) {
                throw refused(
                        problem.position().path().contains(".health")
                                ? "--check: " + problem.what() + ". " + problem.remedy()
                                : problem.what());
            }
            // The key is good, and a file that is there now will be replaced. The tiebreaker is asked for later.
            if (problem.isUnsafe() && !problem.position().path().equals("$.key") && !Tiebreaker.isReportedBy(problem)) {
                throw refused(problem.what() + ". " + problem.remedy());
            }
        }
        if (!device.matches("[^\\s/:,]{0,15}")) {
            throw refused(device + " is not the name of a network interface: `ip link` lists them, as in eth0");
        }
        for (String address : addresses) {
            if (IpAddress.ofDatum(address).filter(IpAddress::isLoopback).isPresent()) {
                throw refused(address + " cannot move between servers: choose an address in their network");
            }
            Optional<String> fault = HostAddress.whyNotUsable(address, device);
            if (fault.isPresent()) {
                throw refused(fault.get());
            }
        }
        for (HostFault mismatch : subnetMismatches(cluster)) {
            if (mismatch.isError()) {
                throw refused(mismatch.sentence());
            }
        }
        return cluster;
    }

    /** Empty unless this host is one of the servers, because the networks of any other host mean nothing. */
    private Set<HostFault> subnetMismatches(NewCluster cluster) {
        for (String id : cluster.servers().keySet()) {
            if (cluster.hosts(id).stream().anyMatch(Interfaces::hasAddress)
                    && ConfigurationFile.read(
                                    cluster.toJson(SharedSecrets.random()), file, new LocalIdSource.Named(id), false)
                            instanceof ReadResult.Accepted read) {
                return HostSubnets.mismatches(
                        read.settings().clusterSpec(), read.settings().self());
            }
        }
        return Set.of();
    }

    /** The command line of the hook {@code alert}; empty if no mail is wanted. */
    private String alert() throws CliException {
        if (mailRecipients.isEmpty() && mailServer.isEmpty() && mailSender.isEmpty()) {
            return "";
        }
        if (mailRecipients.isEmpty() || mailServer.isEmpty()) {
            throw refused(
                    "emails need both --mail-to and --mail-server, as in --mail-to ops@example.com --mail-server mail.example.com");
        }
        if (!MAIL_SERVER.matcher(mailServer).matches()) {
            throw refused(
                    "\"" + mailServer
                            + "\" is not a mail server: write HOST, HOST:PORT or smtps://HOST. A password belongs in /etc/flip/alert_mail.conf");
        }
        List<String> people = new ArrayList<>(mailRecipients);
        mailSender.ifPresent(people::add);
        for (String address : people) {
            if (!MAIL_ADDRESS.matcher(address).matches()) {
                throw refused("\"" + address + "\" is not an email address: write one such as ops@example.com");
            }
        }
        String first = mailRecipients.get(0);
        return "alert_mail %s %s %s"
                .formatted(
                        mailServer.contains("://") ? mailServer : "smtp://" + mailServer,
                        mailSender.orElse("flip" + first.substring(first.indexOf('@'))),
                        String.join(" ", mailRecipients));
    }

    private static CliException refused(String sentence) {
        return new CliException(ExitCode.USAGE, sentence);
    }
}
