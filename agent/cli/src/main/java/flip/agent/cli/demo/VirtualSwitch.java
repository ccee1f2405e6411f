package flip.agent.cli.demo;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Futures;
import com.google.gson.JsonObject;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.CliException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/**
 * Switch with real cables to servers that have a network namespace each. Only root can have it. The namespaces end with
 * the processes in them.
 */
final class VirtualSwitch implements DemoNetwork {
    /** Makes the switch, and tries what the hosts need. */
    private static final String SWITCH = """
            set -e
            ip link add lan0 type bridge forward_delay 0
            ip link set lan0 up
            ip link add trial0 type veth peer name trial1
            nsenter -t $$ -n ip link delete trial0
            echo ready
            read -r _ || :
            """;

    /** Connects a new host, and becomes the rest of the command. The former cable may be left. */
    private static final String HOST = """
            switch=$1 port=$2 address=$3 state=$4
            shift 4
            nsenter -t "$switch" -n ip link delete "$port" 2>/dev/null
            ip link add eth0 type veth peer name "$port" netns "$switch" &&
                ip link set lo up &&
                ip address add "$address/24" dev eth0 &&
                ip link set eth0 up &&
                nsenter -t "$switch" -n ip link set "$port" master lan0 "$state" &&
                exec "$@"
            """;

    /** The driver sets the prefix 32. The own address of a host has 24. */
    private static final Pattern HELD = Pattern.compile("inet (\\S+)/32 ");

    private final Process lan = ChildProcess.start(List.of("unshare", "-n", "sh", "-c", SWITCH));

    /** Makes the switch. Fails if this user or this kernel cannot. */
    VirtualSwitch() throws CliException {}

    @Override
    public String description() {
        return "real addresses and cables";
    }

    @Override
    public void adapt(JsonObject configuration) {
        // The configuration of real servers fits.
    }

    @Override
    public List<String> connect(int server, boolean isPlugged) {
        return List.of(
                "unshare",
                "-n",
                "sh",
                "-c",
                HOST,
                "flip-host",
                "" + lan.pid(),
                port(server),
                DemoConfig.address(server),
                state(isPlugged));
    }

    @Override
    public void plug(int server, boolean isPlugged) {
        ip(lan, "link", "set", port(server), state(isPlugged));
    }

    @Override
    public List<String> held(Process host, Optional<StatusReport> report) {
        return addresses(ip(host, "-o", "address", "show", "dev", DemoConfig.INTERFACE));
    }

    /** Reads the addresses that move from what {@code ip -o address} prints. */
    static List<String> addresses(String printed) {
        return HELD.matcher(printed)
                .results()
                .map(found -> found.group(1))
                .sorted()
                .toList();
    }

    @Override
    public Socket dial(Process host, int port) throws IOException {
        Kernel kernel = NativeKernel.load();
        // A socket stays in the namespace of the thread that opened it.
        FutureTask<Socket> dialed = new FutureTask<>(() -> {
            kernel.setns(Path.of("/proc/" + host.pid() + "/ns/net"));
            return new Socket(InetAddresses.forString("127.0.0.1"), port);
        });
        Threads.create("flip-demo-dial", dialed).start();
        return Objects.requireNonNull(Futures.getChecked(dialed, IOException.class));
    }

    @Override
    public void close() {
        ChildProcess.end(lan);
    }

    /** Runs {@code ip} in the namespace of a process. It may fail when that is just ending. */
    private static String ip(Process in, String... arguments) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("nsenter", "-t", "" + in.pid(), "-n", "ip"));
        command.addAll(List.of(arguments));
        return ProcessLauncher.run(command).output();
    }

    private static String port(int server) {
        return "port" + (server + 1);
    }

    private static String state(boolean isPlugged) {
        return isPlugged ? "up" : "down";
    }
}
