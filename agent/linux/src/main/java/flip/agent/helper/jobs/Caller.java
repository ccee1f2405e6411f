package flip.agent.helper.jobs;

import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeStrings;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * The process that ran {@code flip elect}. A shell and two JVMs stand between it and the command, and each changes what
 * it passes on. So {@code bin/flip} records the caller in variables.
 *
 * @param setup shell commands that restore the umask and the limit of open files
 * @param descriptors the open descriptors
 */
public record Caller(Map<String, String> environment, String setup, List<Integer> descriptors) {
    /** The driver has its own standard streams, so it gets descriptor N of the caller as N + 3. */
    public static final int DESCRIPTOR_OFFSET = 3;

    /** Reads the record. Without the launcher, this process stands for the caller. */
    public static Caller of(Map<String, String> variables) {
        String setup = variables.get("FLIP_CALLER_SETUP");
        if (setup == null) {
            return new Caller(variables, ":", List.of(0, 1, 2));
        }
        StringBuilder encoded = new StringBuilder();
        for (int part = 1; variables.containsKey("FLIP_CALLER_ENV" + part); part++) {
            encoded.append(variables.get("FLIP_CALLER_ENV" + part));
        }
        List<Integer> descriptors = new ArrayList<>();
        for (String fd : variables.getOrDefault("FLIP_CALLER_FDS", "").split(" ", -1)) {
            if (!fd.isEmpty()) {
                descriptors.add(Integer.parseInt(fd));
            }
        }
        return new Caller(
                NativeStrings.environment(Base64.getDecoder().decode(encoded.toString())), setup, descriptors);
    }

    /** Returns a table for {@link Kernel#spawn}, in a process that has each descriptor N as N + offset. */
    public List<Integer> descriptorTable(int offset) {
        List<Integer> table = new ArrayList<>();
        for (int fd : descriptors) {
            while (table.size() <= fd) {
                table.add(Kernel.CLOSED);
            }
            table.set(fd, fd + offset);
        }
        return table;
    }
}
