package flip.lab.measure;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Debian's keepalived: VRRP between two hosts, each preferred for one address. */
public final class Keepalived implements Contender {
    public static final String PROGRAM = "keepalived";

    private final Laboratory lab;
    private final String advertInterval;
    private final Path folder;
    private String scripts = "";
    private String tracked = "";
    private final Map<String, Daemon> running = new TreeMap<>();

    /**
     * Creates the contender.
     *
     * @param lab hosts on which it runs
     * @param advertInterval seconds between two advertisements, as in its configuration
     */
    public Keepalived(Laboratory lab, String advertInterval) {
        this.lab = lab;
        this.advertInterval = advertInterval;
        this.folder = Repository.newScratch("keepalived");
    }

    /** Reason why it cannot be measured here; empty if it can. */
    public static Optional<String> whyNot() {
        return Files.isExecutable(Path.of("/usr/sbin/keepalived"))
                ? Optional.empty()
                : Optional.of("apt-get install keepalived");
    }

    /** Has both hosts track nginx, the gateway and the interface of the addresses. VRRP then runs on eth1. */
    public Keepalived tracking(int fall) {
        String script = "vrrp_script %s {\n script \"%s\"\n interval 1\n fall " + fall + "\n rise 2\n user root\n}\n";
        scripts = script.formatted("web", "/usr/bin/curl -sf --noproxy 127.0.0.1 -o /dev/null http://127.0.0.1/")
                + script.formatted(
                        "gateway",
                        "/usr/bin/ping -q -c 1 -W 0.2 " + lab.hosts().client().ip());
        tracked = "track_script {\n web\n gateway\n}\ntrack_interface {\n eth0\n}";
        return this;
    }

    public static String name(String advertInterval) {
        return PROGRAM + " advert_int " + advertInterval;
    }

    @Override
    public String name() {
        return name(advertInterval);
    }

    @Override
    public List<String> hosts() {
        return List.of(OWNER, SUCCESSOR);
    }

    @Override
    public Duration period() {
        return Duration.ofNanos(Math.round(Double.parseDouble(advertInterval) * 1e9));
    }

    @Override
    public Duration limit() {
        return Duration.ofSeconds(60);
    }

    @Override
    public Daemon start(String host) {
        Daemon daemon = startAfter(lab.host(host), "true", configuration(host), folder);
        running.put(host, daemon);
        return daemon;
    }

    /** Runs shell commands that only affect keepalived, and then starts it. Its files and its log go to the folder. */
    public static Daemon startAfter(Host host, String shell, String configuration, Path folder) {
        Path file = folder.resolve(host + ".conf");
        try {
            Files.writeString(file, configuration);
            // A host that boots has no files of processes that ran before.
            Files.deleteIfExists(folder.resolve(host + ".pid"));
            Files.deleteIfExists(folder.resolve(host + ".vrrp.pid"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = List.of(
                "sh",
                "-c",
                shell + " && exec \"$@\"",
                "sh",
                "/usr/sbin/keepalived",
                "--dont-fork",
                "--log-console",
                // Without a syslog daemon, each line would go to the machine's slow serial console.
                "--no-syslog",
                "--log-detail",
                "--vrrp",
                "--use-file=" + file,
                "--pid=" + folder.resolve(host + ".pid"),
                "--vrrp_pid=" + folder.resolve(host + ".vrrp.pid"));
        return Daemon.start(host, command, Map.of(), folder.resolve(host + ".log"));
    }

    private String configuration(String host) {
        boolean isOwner = host.equals(OWNER);
        return """
        global_defs {
          router_id %s
          vrrp_version 3
        }
        """.formatted(host)
                + scripts
                + instance("first", 51, isOwner, ADDRESS)
                + instance("second", 52, !isOwner, OTHER_ADDRESS);
    }

    private String instance(String name, int router, boolean preferred, String address) {
        return """
        vrrp_instance %s {
          state %s
          interface %s
          virtual_router_id %d
          priority %d
          advert_int %s
          virtual_ipaddress {
            %s/32 dev eth0
            }
            %s
        }
        """.formatted(
                        name,
                        preferred ? "MASTER" : "BACKUP",
                        tracked.isEmpty() ? Host.INTERFACE : "eth1",
                        router,
                        preferred ? 150 : 100,
                        advertInterval,
                        address,
                        tracked);
    }

    @Override
    public Daemon running(String host) {
        return Contenders.running(running, host);
    }

    @Override
    public Footprint footprint(String host) {
        return Contenders.withChildren(running(host));
    }

    @Override
    public String diagnostics() {
        return Contenders.diagnostics(running);
    }

    @Override
    public void close() {
        Contenders.stopAll(running);
    }

    /** A child speaks VRRP. */
    @Override
    public List<Integer> deciders(String host) {
        int parent = running(host).pid();
        return Stream.concat(
                        Stream.of(parent),
                        ProcessHandle.of(parent).stream()
                                .flatMap(ProcessHandle::descendants)
                                .map(child -> Math.toIntExact(child.pid())))
                .toList();
    }
}
