package flip.lab.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The servers of the Patroni guide: Debian's etcd on all three, and Patroni with synchronous replication on the first
 * two. Patroni uses version 2 of etcd's API, because Debian's vip-manager knows no other.
 */
public final class PatroniCluster implements AutoCloseable {
    public static final List<String> DATABASES = List.of("db1", "db2");
    public static final List<String> SERVERS = List.of("db1", "db2", "arbiter");

    /** Takes the place of the guide's floating IP. */
    public static final String ADDRESS = "192.168.0.50";

    /** Key in etcd that has the name of the leader. */
    public static final String LEADER_KEY = "/service/lab/leader";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_PERIOD = Duration.ofMillis(250);
    private static final Pattern PROMOTED = Pattern.compile("^[0-9.]+ promoted self to leader");

    /** The short times only make a failover begin sooner. */
    private static final String CONFIG = """
            scope: lab
            name: %1$s
            log: {format: '%%(created).3f %%(message)s'}
            restapi: {listen: '0.0.0.0:8008', connect_address: '%2$s:8008'}
            etcd: {hosts: '%4$s'}
            watchdog: {mode: 'off'}
            bootstrap:
              dcs:
                ttl: 12
                loop_wait: 1
                retry_timeout: 5
                synchronous_mode: true
                postgresql: {use_pg_rewind: true}
              initdb: [no-sync, no-locale]
            postgresql:
              listen: 0.0.0.0:5432
              connect_address: %2$s:5432
              bin_dir: %5$s
              data_dir: %3$s/data
              pgpass: %3$s/pgpass
              basebackup: {checkpoint: fast}
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator, password: lab}
              pg_hba: [local all all trust, host all all all trust, host replication all all trust]
              parameters:
                unix_socket_directories: %3$s
                dynamic_shared_memory_type: mmap
                shared_buffers: 16MB
                wal_keep_size: 256MB
            """;

    private final Hosts hosts;
    private final Path logs = Repository.newScratch("patroni");
    private final Map<String, Daemon> patronis = new TreeMap<>();

    /** Outside the project, to which the user postgres may have no access. */
    private final Path folder =
            Path.of(Command.run("mktemp", "-d", "-t", "flip-patroni-XXXXXX").strip());

    /** Removes the folder when its input ends, which it also does if this program is killed. */
    private final Process remover;

    /** Prepares the files, and starts nothing. The hosts must be the {@link #SERVERS}. */
    public PatroniCluster(Hosts hosts) {
        this.hosts = hosts;
        String programs = Command.run("sh", "-c", "ls -dv /usr/lib/postgresql/*/bin | tail -1")
                .strip();
        String etcd = hosts.servers().stream().map(it -> it.ip() + ":2379").collect(Collectors.joining(","));
        try {
            remover = new ProcessBuilder(
                            "setsid", "sh", "-c", "cat; until rm -rf \"$0\"; do sleep 1; done", folder.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            for (String name : DATABASES) {
                Path own = Files.createDirectory(folder.resolve(name));
                Files.writeString(
                        config(name), CONFIG.formatted(name, hosts.server(name).ip(), own, etcd, programs));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Command.run("chown", "-R", "postgres", folder.toString());
    }

    /** The guide's flip.json, with the addresses and a key of the laboratory. */
    public static ClusterFile flipFile() {
        try {
            String example = Files.readString(Repository.root().resolve("examples/patroni/flip.json"));
            ClusterFile file =
                    ClusterFile.of(example.replace("10.0.0.50", ADDRESS).replace("10.0.0.", Hosts.NET));
            file.json().remove("key_file");
            file.json().addProperty("key", "the key of the laboratory");
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the other server that has a database. */
    public static String partnerOf(String database) {
        return DATABASES.get(1 - DATABASES.indexOf(database));
    }

    /** Starts etcd and Patroni everywhere, and returns the leader once it has a synchronous replica. */
    public String startAll() {
        SERVERS.forEach(this::start);
        return awaitReplication();
    }

    /** Starts what a server runs when it boots. */
    public void start(String name) {
        Host host = hosts.server(name);
        String members =
                hosts.servers().stream().map(it -> it + "=" + peerUrl(it)).collect(Collectors.joining(","));
        List<String> etcd = List.of(
                "etcd",
                "--name=" + name,
                "--enable-v2",
                "--data-dir=" + folder.resolve("etcd-" + name),
                "--listen-client-urls=http://0.0.0.0:2379",
                "--advertise-client-urls=http://" + host.ip() + ":2379",
                "--listen-peer-urls=" + peerUrl(host),
                "--initial-advertise-peer-urls=" + peerUrl(host),
                "--initial-cluster=" + members);
        Daemon.start(host, etcd, Map.of("NO_PROXY", "*"), logs.resolve("etcd-" + name + ".log"));
        if (DATABASES.contains(name)) {
            // With an IPC namespace of its own, a PostgreSQL that is killed leaves no shared memory behind.
            String patroni =
                    "exec unshare --ipc setpriv --reuid=postgres --regid=postgres --clear-groups env -C / patroni "
                            + config(name);
            patronis.put(
                    name,
                    Daemon.start(
                            host,
                            List.of("sh", "-c", patroni),
                            Map.of("HOME", folder.toString()),
                            logs.resolve(name + ".log")));
        }
    }

    /**
     * Waits until the leader has a synchronous replica, without which Patroni fails nothing over. Returns the leader.
     */
    public String awaitReplication() {
        return await(
                "a synchronous replica",
                () -> DATABASES.stream()
                        .filter(it -> answers(it, "primary")
                                        .filter(status -> status.contains("\"sync_state\": \"sync\""))
                                        .isPresent()
                                && answers(partnerOf(it), "sync").isPresent())
                        .findFirst());
    }

    /** Has Patroni make the replica the leader, and returns when it has. */
    public void switchOverTo(String replica) {
        long begun = System.nanoTime();
        hosts.server(replica)
                .namespace()
                .run("patronictl", "-c", config(replica).toString(), "switchover", "--candidate", replica, "--force");
        awaitPromotion(replica, begun);
    }

    /** Waits until Patroni has logged a promotion after a moment, and returns the moment of that line. */
    public long awaitPromotion(String name, long after) {
        Daemon patroni = Objects.requireNonNull(patronis.get(name));
        return await(
                "the promotion of " + name,
                () -> patroni.lines(PROMOTED).stream()
                        .map(PatroniCluster::momentOf)
                        .filter(it -> it > after)
                        .findFirst());
    }

    /** Converts the time at the start of a line of the log into one of {@link System#nanoTime}. */
    private static long momentOf(String line) {
        Instant logged = Instant.ofEpochMilli(
                Long.parseLong(line.substring(0, line.indexOf(' ')).replace(".", "")));
        return System.nanoTime() - Duration.between(logged, Instant.now()).toNanos();
    }

    /** Asks the REST API of a server, and returns the answer if its status is a success. */
    private Optional<String> answers(String name, String endpoint) {
        List<String> curl = List.of("curl", "-fs", "--noproxy", "*", "-m", "5", "http://127.0.0.1:8008/" + endpoint);
        Command.Result result = Command.attempt(
                "", TIMEOUT, hosts.server(name).namespace().inside(curl).toArray(String[]::new));
        return Optional.of(result.output()).filter(_ -> result.exitCode() == 0);
    }

    private <T> T await(String what, Supplier<Optional<T>> result) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Optional<T> found = result.get();
            if (found.isPresent()) {
                return found.get();
            }
            LockSupport.parkNanos(POLL_PERIOD.toNanos());
        }
        throw new IllegalStateException("timeout while waiting for " + what + ": see " + logs);
    }

    private Path config(String name) {
        return folder.resolve(name).resolve("patroni.yml");
    }

    private static String peerUrl(Host host) {
        return "http://" + host.ip() + ":2380";
    }

    /** Kills everything on the servers, and removes the databases. */
    @Override
    public void close() {
        hosts.servers().forEach(host -> host.namespace().killAll());
        try {
            remover.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
