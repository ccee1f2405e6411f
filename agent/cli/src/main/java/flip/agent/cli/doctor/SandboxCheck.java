package flip.agent.cli.doctor;

import flip.agent.config.Settings;
import flip.agent.os.FileAccess;
import flip.systems.catalog.SystemSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks whether the sandbox of the unit fits the scripts and folders of this server. */
final class SandboxCheck {
    /** Properties of the unit that this check reads. */
    static final String PROPERTIES = "ProtectSystem,ReadWritePaths,StateDirectory,RuntimeDirectory,DropInPaths";

    private static final String DROP_IN = "/own-scripts.conf";
    private static final Pattern SHIPPED = Pattern.compile("(.*/)?ip_(up|down|driver)(\\.sh)?");

    private final List<String> ownScripts;
    private final List<Path> written;

    SandboxCheck(List<String> scripts, List<Path> written) {
        this.ownScripts = scripts.stream()
                .filter(SHIPPED.asMatchPredicate().negate())
                .distinct()
                .toList();
        this.written = written.stream().distinct().toList();
    }

    static SandboxCheck of(List<SystemSpec> systems, Settings settings) {
        List<Path> written = new ArrayList<>(List.of(settings.dataDir(), FileAccess.folderOf(settings.adminSocket())));
        if (settings.elections().isConfigured()) {
            written.add(FileAccess.folderOf(settings.elections().socket()));
        }
        return new SandboxCheck(
                systems.stream().flatMap(spec -> spec.toolNames().stream()).toList(), written);
    }

    /** Warnings for a unit, by the output of {@code systemctl show}. */
    List<Finding> findings(String unit, String shown) {
        if (words(shown, "ProtectSystem").noneMatch("strict"::equals)) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        // A copy of the drop-in that keeps some limits is the choice of the administrator.
        if (!ownScripts.isEmpty() && words(shown, "DropInPaths").noneMatch(file -> file.endsWith(DROP_IN))) {
            findings.add(Finding.warn(
                    "sandbox",
                    "%s allows only what the shipped scripts need, but also runs %s"
                            .formatted(unit, String.join(", ", ownScripts)),
                    "if your scripts need more, follow /usr/share/flip" + DROP_IN));
        }
        for (Path folder : written) {
            if (writable(shown).noneMatch(folder::startsWith)) {
                findings.add(Finding.warn(
                        "sandbox",
                        unit + " does not let the agent write to " + folder,
                        "add ReadWritePaths=%s with `systemctl edit %s`".formatted(folder, unit)));
            }
        }
        return findings;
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
