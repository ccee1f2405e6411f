package flip.agent.cli.demo;

import flip.agent.api.StatusReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import flip.agent.config.value.SharedSecrets;
import flip.agent.dump.PrivateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The demo's servers, which run real agents on this machine. Servers count from 0. The witness of a pair counts as the
 * third: it has power and a cable, but no agent.
 */
final class DemoCluster implements AutoCloseable {
    /**
     * Runs the agent, and kills it when the standard input ends. Temporary files of a killed agent go with the folder.
     */
    private static final String HOST = """
            trap : HUP INT TERM
            folder=$1
            shift
            export FLIP_JAVA_OPTIONS="${FLIP_JAVA_OPTIONS:-} -Djava.io.tmpdir=$folder"
            "$@" >>"$folder/agent.log" 2>&1 </dev/null &
            echo ready
            while read -r _; do :; done
            kill -9 $!
            wait
            # The script helper still writes to the folder, which may be deleted next.
            lock=$folder/data/flip%2Fscripts.lock
            [ ! -e "$lock" ] || flock -w 2 "$lock" true
            """;

    private final Path launcher;
    private final Path folder;
    private final DemoNetwork network;
    private final DemoConfig config;
    private final PageRelay page;
    private final List<String> names;
    private final Optional<DemoWitness> witness;
    private boolean isWitnessOn;

    /** Admin token of all servers. */
    private final String token = SharedSecrets.random();

    /** Shells with the agents of the servers that have power. */
    private final Map<Integer, Process> hosts = new ConcurrentHashMap<>();

    private final Set<Integer> unplugged = new HashSet<>();

    /**
     * Writes the files of all servers.
     *
     * @param launcher program that starts an agent
     * @param folder for all files
     */
    DemoCluster(Path launcher, Path folder, DemoNetwork network, boolean isPair) throws CliException {
        this.launcher = launcher;
        this.folder = folder;
        this.network = network;
        names = isPair ? DemoConfig.PAIR : DemoConfig.SERVERS;
        config = new DemoConfig(network, isPair);
        try {
            witness = isPair ? Optional.of(new DemoWitness(folder.resolve(DemoConfig.WITNESS))) : Optional.empty();
            for (int server : agents()) {
                Files.createDirectories(file(server, ""));
                write(file(server, "flip.json"), config.of(server, file(server, "")));
                write(file(server, DemoConfig.TOKEN_FILE), token);
                witness.ifPresent(it -> it.setReachable(file(server, ""), false));
            }
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "cannot write in " + folder + ": " + e.getMessage());
        }
        try {
            page = new PageRelay(this::dial);
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "cannot listen on the loopback: " + e.getMessage());
        }
    }

    String title(TextColors textColors) {
        return "%s: %s on this machine, with %s"
                .formatted(
                        textColors.strong("flip demo"),
                        isPair() ? "two servers and a witness" : "three servers",
                        network.description());
    }

    boolean isPair() {
        return witness.isPresent();
    }

    List<String> names() {
        return names;
    }

    /** Two lines: the address of the page, and its token. */
    String invitation(TextColors textColors) {
        return "Watch it in your browser: " + textColors.strong(page.url()) + "\nToken, to sign in there:  " + token;
    }

    boolean isOn(int server) {
        return isWitness(server) ? isWitnessOn : hosts.containsKey(server);
    }

    boolean isPlugged(int server) {
        return !unplugged.contains(server);
    }

    /** File of a server, such as its management socket, flip.sock, or its agent.log. */
    Path file(int server, String name) {
        return folder.resolve(names.get(server)).resolve(name);
    }

    /** Starts a host with its agent. A cable that was pulled stays pulled. */
    void powerOn(int server) throws CliException {
        if (isWitness(server)) {
            isWitnessOn = true;
            updateMounts();
            return;
        }
        List<String> command = new ArrayList<>(network.connect(server, isPlugged(server)));
        if (isPair()) {
            command.addAll(List.of("env", "WITNESS_CONF=" + file(server, DemoWitness.CONF_FILE)));
        }
        command.addAll(List.of("sh", "-c", HOST, "flip-host", file(server, "").toString()));
        command.addAll(List.of(launcher.toString(), "agent", "-n", DemoConfig.SERVERS.get(server)));
        command.addAll(List.of("-c", file(server, "flip.json").toString()));
        hosts.put(server, ChildProcess.start(command));
    }

    /** Ends a host as a power cut does. */
    void powerOff(int server) {
        if (isWitness(server)) {
            isWitnessOn = false;
            updateMounts();
        }
        Process host = hosts.remove(server);
        if (host != null) {
            network.plug(server, false); // A host without power sends no last will.
            ChildProcess.end(host);
        }
    }

    /** Pulls the network cable of a server, or plugs it in again. */
    void plug(int server, boolean plugged) {
        if (plugged) {
            unplugged.remove(server);
        } else {
            unplugged.add(server);
        }
        updateMounts();
        if (hosts.containsKey(server)) {
            network.plug(server, plugged);
        }
    }

    private void updateMounts() {
        boolean isServing = isWitnessOn && isPlugged(names.indexOf(DemoConfig.WITNESS));
        for (int server : agents()) {
            witness.ifPresent(it -> it.setReachable(file(server, ""), isServing && isPlugged(server)));
        }
    }

    private boolean isWitness(int server) {
        return names.get(server).equals(DemoConfig.WITNESS);
    }

    /** The servers that run an agent. */
    private int[] agents() {
        return IntStream.range(0, names.size()).filter(it -> !isWitness(it)).toArray();
    }

    void plugAll(boolean plugged) {
        for (int server = 0; server < DemoConfig.SERVERS.size(); server++) {
            plug(server, plugged);
        }
    }

    /** Asks all servers, and keeps the page on one that works. */
    DemoSnapshot snapshot() {
        DemoSnapshot snapshot = new DemoSnapshot(IntStream.range(0, DemoConfig.SERVERS.size())
                .mapToObj(this::snapshotOf)
                .toList());
        page.update(snapshot);
        return snapshot;
    }

    private DemoSnapshot.Server snapshotOf(int server) {
        Optional<Process> host = Optional.ofNullable(hosts.get(server));
        Optional<StatusReport> report = host.flatMap(on -> report(server));
        return new DemoSnapshot.Server(
                names.get(server),
                isOn(server),
                isPlugged(server),
                report,
                host.map(on -> network.held(on, report)).orElse(List.of()));
    }

    @Override
    public void close() {
        page.close();
        hosts.keySet().forEach(this::powerOff);
        network.close();
    }

    private Optional<StatusReport> report(int server) {
        try {
            return Optional.of(new AdminClient(file(server, "flip.sock")).status());
        } catch (CliException e) {
            return Optional.empty(); // The agent is starting, or on its way out.
        }
    }

    private Socket dial(int server) throws IOException {
        Process host = hosts.get(server);
        if (host == null) {
            throw new IOException(DemoConfig.SERVERS.get(server) + " has no power");
        }
        return network.dial(host, config.httpPort(server));
    }

    private static void write(Path file, String text) throws IOException {
        try (OutputStream out = PrivateFile.create(file)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
