package flip.agent.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Facts about the boot and the shutdown of this host. */
public final class HostBoot {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private HostBoot() {}

    /** Returns a text that differs in each boot (random(4)). Where the kernel has none, all boots look the same. */
    public static String id() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** Returns whether systemd is shutting the host down. This starts a process, and waits for it. */
    public static boolean isShuttingDown() {
        return ProcessLauncher.run(List.of("systemctl", "is-system-running"))
                .output()
                .startsWith("stopping");
    }
}
