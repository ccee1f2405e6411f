package flip.agent.cli.doctor;

import flip.agent.config.value.Settings;
import flip.agent.os.FileAccess;
import flip.systems.catalog.AddressTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Mentions the drop-in hardened.conf where it would fit. Where it is in force, checks the folders of this server. */
final class SandboxCheck {
    /** Properties of the unit that this check reads, beside LoadState. */
    static final String PROPERTIES = "ProtectSystem,ReadWritePaths,StateDirectory,RuntimeDirectory";

    private static final String CHECK = "sandbox";

    /** The folders of the agent that stay writable under the drop-in. */
    private static final List<String> DEFAULT_FOLDERS = List.of("/var/lib/flip", "/run/flip", "/run/flip-elect");

    private final boolean runsOnlyIpDriver;
    private final List<Path> written;

    SandboxCheck(boolean runsOnlyIpDriver, List<Path> written) {
        this.runsOnlyIpDriver = runsOnlyIpDriver;
        this.written = written.stream().distinct().toList();
    }

    static SandboxCheck of(Settings settings) {
        List<Path> written = new ArrayList<>(List.of(settings.dataDir(), FileAccess.folderOf(settings.adminSocket())));
        if (settings.elections().isConfigured()) {
            written.add(FileAccess.folderOf(settings.elections().socket()));
        }
        boolean runsOnlyIpDriver = settings.programsInFile().isEmpty()
                && !Files.exists(settings.pluginsDir())
                && settings.clusterSpec().systems().values().stream()
                        .flatMap(spec -> spec.resourceAgentNames().stream())
                        .allMatch(AddressTools::isDriver);
        return new SandboxCheck(runsOnlyIpDriver, written);
    }

    /** Findings for a unit, by the output of {@code systemctl show}. */
    List<Finding> findings(String unit, String shown) {
        if (words(shown, "ProtectSystem").anyMatch("strict"::equals)) {
            return ofHardened(unit, shown);
        }
        boolean wouldFit = runsOnlyIpDriver
                && written.stream().allMatch(folder -> DEFAULT_FOLDERS.stream().anyMatch(folder::startsWith));
        if (wouldFit && words(shown, "LoadState").anyMatch("loaded"::equals)) {
            return List.of(Finding.ok(
                    CHECK,
                    ("flip runs none of your own programs, so you can harden %s: see"
                                    + " /usr/share/flip/hardened.conf")
                            .formatted(unit)));
        }
        return List.of();
    }

    private List<Finding> ofHardened(String unit, String shown) {
        List<Finding> warnings = written.stream()
                .filter(folder -> writable(shown).noneMatch(folder::startsWith))
                .map(folder -> Finding.warn(
                        CHECK,
                        unit + " does not let the agent write to " + folder,
                        "add ReadWritePaths=%s with `systemctl edit %s`".formatted(folder, unit)))
                .toList();
        return warnings.isEmpty()
                ? List.of(Finding.ok(CHECK, unit + " is hardened, so flip's programs can write almost no file"))
                : warnings;
    }

    private static Stream<String> writable(String shown) {
        return Stream.of(
                        words(shown, "ReadWritePaths").map(path -> path.replaceFirst("^[-+]+", "")),
                        words(shown, "StateDirectory").map(name -> "/var/lib/" + name),
                        words(shown, "RuntimeDirectory").map(name -> "/run/" + name))
                .flatMap(paths -> paths);
    }

    private static Stream<String> words(String shown, String property) {
        return shown.lines()
                .filter(line -> line.startsWith(property + "="))
                .flatMap(line -> Stream.of(line.substring(property.length() + 1).split(" ", -1)))
                .filter(word -> !word.isEmpty());
    }
}
