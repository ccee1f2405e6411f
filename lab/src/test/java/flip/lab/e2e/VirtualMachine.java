package flip.lab.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A machine with another kernel, in qemu's software emulation. It takes over the cable, the MAC and the IP of a host.
 * It sees the files of this machine over 9p, and keeps its changes in memory. It ends with the laboratory.
 */
final class VirtualMachine {
    /** Emulation on a busy machine is some fifty times slower. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** A shell listens here. Only the laboratory's segment reaches it. */
    private static final int SHELL_PORT = 23;

    /** Arguments: the unpacked package of the kernel, and a folder with the file "init". */
    private static final String PACK = """
            set -e
            cd "$1"
            cp boot/vmlinuz-* "$2/../vmlinuz"
            cp -r --parents lib/modules/*/kernel/net/9p lib/modules/*/kernel/net/netfilter \\
                lib/modules/*/kernel/net/ipv[46] lib/modules/*/kernel/net/core/failover.ko \\
                lib/modules/*/kernel/fs/9p lib/modules/*/kernel/fs/fscache lib/modules/*/kernel/fs/overlayfs \\
                lib/modules/*/kernel/drivers/virtio lib/modules/*/kernel/drivers/net/*.ko \\
                lib/modules/*/kernel/lib/libcrc32c.ko lib/modules/*/kernel/crypto/crc32c_generic.ko "$2"
            cd "$2"
            mkdir bin sbin proc lower changes host
            cp /bin/busybox bin
            ln -s /bin/busybox sbin/modprobe
            bin/busybox depmod -b . "$(ls lib/modules)"
            chmod +x init
            find . | bin/busybox cpio -o -H newc >../initrd
            """;

    /** The kernel loads further modules from the first root, so that one stays. */
    private static final String INIT = """
            #!/bin/busybox sh
            set -e
            /bin/busybox --install -s /bin
            mount -t proc proc /proc
            for module in crc32c_generic virtio_pci virtio_net 9pnet_virtio 9p overlay; do modprobe $module; done
            mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 root /lower
            mount -t tmpfs tmpfs /changes
            mkdir /changes/upper /changes/work
            mount -t overlay -o lowerdir=/lower,upperdir=/changes/upper,workdir=/changes/work overlay /host
            mount -t proc proc /host/proc
            mount -t sysfs sysfs /host/sys
            mount -t cgroup2 cgroup2 /host/sys/fs/cgroup
            mount -t devtmpfs devtmpfs /host/dev
            mount -t tmpfs -o mode=755 tmpfs /host/run
            ln -s /proc/self/fd /host/dev/fd
            ln -s fd/0 /host/dev/stdin
            ip link set lo up
            ip link set eth0 up
            ip address add $ip/24 dev eth0
            ip route add $services dev eth0
            echo the machine is up
            exec nc -ll -p $port -e /bin/chroot /host /bin/sh
            """;

    /** With less than a whole core, a helper does not start in time. Some kernels share the cores by session. */
    private static final String PRIORITIZE = """
            [ ! -e /proc/self/autogroup ] || echo -10 >/proc/self/autogroup
            exec nice -n -10 "$0" "$@"
            """;

    private final Host host;
    private final Host client;

    private VirtualMachine(Host host, Host client) {
        this.host = host;
        this.client = client;
    }

    /**
     * Boots a machine in place of a host, and waits until it runs commands.
     *
     * @param kernel an unpacked package {@code linux-image} of Debian for amd64
     */
    static VirtualMachine boot(Hosts hosts, Host host, Path kernel) throws IOException {
        Path folder = Repository.newScratch("qemu");
        Path files = Files.createDirectory(folder.resolve("files"));
        Files.writeString(
                files.resolve("init"),
                INIT.replace("$ip", host.ip())
                        .replace("$services", Hosts.SERVICE_NET)
                        .replace("$port", Integer.toString(SHELL_PORT)));
        Command.run("sh", "-c", PACK, "sh", kernel.toString(), files.toString());

        String mac = host.namespace().run("cat", "/sys/class/net/eth0/address").strip();
        host.namespace().run("sh", "-ec", """
                ip address flush dev eth0
                ip link set eth0 address 02:00:00:00:00:01
                ip tuntap add tap0 mode tap
                ip link add br0 up type bridge mcast_snooping 0
                ip link set eth0 master br0
                ip link set tap0 master br0 up
                """);
        List<String> command = List.of(
                "sh",
                "-c",
                PRIORITIZE,
                "qemu-system-x86_64",
                "-accel",
                "tcg",
                "-m",
                "1024",
                "-nodefaults",
                "-no-reboot",
                "-display",
                "none",
                "-serial",
                "stdio",
                "-kernel",
                folder.resolve("vmlinuz").toString(),
                "-initrd",
                folder.resolve("initrd").toString(),
                "-append",
                "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check",
                "-virtfs",
                "local,path=/,mount_tag=root,security_model=none,readonly=on,multidevs=remap",
                "-nic",
                "tap,ifname=tap0,script=no,downscript=no,model=virtio-net-pci,mac=" + mac);
        Daemon qemu = Daemon.start(host, command, Map.of(), folder.resolve("console.log"));
        Pattern up = Pattern.compile("the machine is up");
        await().atMost(TIMEOUT).until(() -> !qemu.isRunning() || !qemu.lines(up).isEmpty());
        assertThat(qemu.isRunning()).as("qemu runs: %s", qemu.lines()).isTrue();

        VirtualMachine machine = new VirtualMachine(host, hosts.client());
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> machine.attempt("true").exitCode() == 0);
        return machine;
    }

    /** Runs a shell script that has to succeed, and returns what it printed. */
    String run(String script) throws IOException {
        Command.Result result = attempt(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
        return result.output();
    }

    /** Runs a shell script up to its first failure. A program that stays behind must redirect its output. */
    Command.Result attempt(String script) throws IOException {
        try (Socket shell = client.namespace().call(() -> SocketChannel.open().socket())) {
            shell.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            shell.connect(new InetSocketAddress(host.ip(), SHELL_PORT));
            String request =
                    "(set -e; export PATH=/usr/sbin:/usr/bin:/sbin:/bin\n%s\n) </dev/null 2>&1; printf '\\n%%d' $?; exit\n";
            shell.getOutputStream().write(request.formatted(script).getBytes(UTF_8));
            String answer = new String(shell.getInputStream().readAllBytes(), UTF_8);
            int end = answer.lastIndexOf('\n');
            if (end < 0) {
                throw new IOException("the shell ended without an exit code: " + answer);
            }
            return new Command.Result(Integer.parseInt(answer.substring(end + 1)), answer.substring(0, end));
        }
    }
}
