package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A page of docs/guides whose shell blocks begin with {@code # on HOST, HOST}. */
record Guide(String text, Map<String, SystemdHost> hosts) {
    private static final String FOLDER = "/run/example";
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# on (.*?)\n(.*?)```");

    /** Reads a guide, and prepares the hosts as docs/start/prepare.md says. */
    static Guide prepare(String name, Map<String, SystemdHost> hosts) throws IOException {
        String key = SandboxTest.newKey();
        Path example = Repository.root().resolve("examples/" + name);
        for (SystemdHost host : hosts.values()) {
            host.run("mkdir " + FOLDER);
            if (Files.exists(example)) {
                Command.run("cp", "-r", example + "/.", "/proc/" + host.pid() + "/root" + FOLDER);
            }
            host.write("/etc/flip/key", key);
            host.write("/etc/default/flip", "FLIP_ARCHIVE=no\nJAVA_HOME=" + System.getProperty("java.home"));
        }
        hosts.forEach((id, host) -> host.run("hostname " + id));
        return read(name, hosts);
    }

    /** Reads a guide for hosts that are prepared already. */
    static Guide read(String name, Map<String, SystemdHost> hosts) throws IOException {
        return new Guide(Files.readString(Repository.root().resolve("docs/guides/" + name + ".md")), hosts);
    }

    Guide replace(String written, String actual) {
        return new Guide(text.replace(written, actual), hosts);
    }

    /** Runs the blocks of one section. Each command must succeed. */
    void follow(String heading) {
        int start = text.indexOf("\n## " + heading + "\n");
        assertThat(start).as(heading).isPositive();
        String section = text.substring(start + 1).split("\n## ", 2)[0];
        List<MatchResult> blocks = BLOCK.matcher(section).results().toList();
        assertThat(blocks).as(heading).isNotEmpty();
        for (MatchResult block : blocks) {
            for (String id : block.group(1).split(", ", -1)) {
                Objects.requireNonNull(hosts.get(id), id).run("cd " + FOLDER + "\n" + block.group(2));
            }
        }
    }
}
