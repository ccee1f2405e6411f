package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.lab.PageLinks;
import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.Packages;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that all packages share, and the unit. {@link PackagesTest} installs the packages. */
@Tag("e2e")
class InstallTest {
    private static final Path UNIT = Repository.root().resolve("packaging/flip.service");

    @TempDir
    Path root;

    @BeforeEach
    void unpack() {
        assumeTrue(Command.exists("dpkg-deb"), "dpkg is not installed");
        Command.run("dpkg-deb", "--extract", Packages.deb().toString(), root.toString());
    }

    @Test
    void anInstallationRunsWithoutSourcesAndFindsItsScripts() {
        Path file = root.resolve("etc/flip/flip.json");
        assertThat(file).doesNotExist();

        flip("init a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 --address 10.0.0.50 --interface eth0 -o " + file);

        assertThat(flip("validate --strict " + file)).doesNotContain("warning");
        assertThat(root.resolve("usr/share/flip/scripts/ip_up.sh")).isExecutable();
        assertThat(root.resolve("usr/lib/flip/lib/flip.classlist")).isNotEmptyFile();
    }

    @Test
    void theVersionNamesTheCommitIfTheSourcesComeFromGit() {
        assertThat(flip("--version").strip())
                .startsWith("flip " + Packages.VERSION)
                .isEqualTo(Command.run(Repository.launcher().toString(), "--version")
                        .strip())
                .matches(
                        Files.exists(Repository.root().resolve(".git"))
                                ? "flip \\S+ \\(commit [0-9a-f]{12}(-dirty)?\\)"
                                : "flip \\S+");
    }

    @Test
    void manualCompletionLicencesAndSbomAreThere() {
        Path share = root.resolve("usr/share");

        assertThat(share.resolve("man/man1/flip-init.1.gz")).isNotEmptyFile();
        assertThat(share.resolve("bash-completion/completions/flip")).isNotEmptyFile();
        assertThat(share.resolve("doc/flip/LICENSE")).content().contains("MIT");
        assertThat(share.resolve("doc/flip/licenses/THIRD-PARTY.txt")).content().contains("Netty");
        assertThat(share.resolve("doc/flip/flip.cdx.json"))
                .content()
                .contains("CycloneDX", "pkg:maven/io.netty/netty-transport@")
                .doesNotContain("junit");
    }

    @Test
    void theClientsAreWholeLibraries() throws IOException {
        Path clients = root.resolve("usr/share/doc/flip/clients");
        Path jar = clients.resolve("java/flip-client.jar");
        String licence = Files.readString(Repository.root().resolve("LICENSE"));

        assertThat(readEntry(jar, "META-INF/MANIFEST.MF")).contains("Automatic-Module-Name: flip.client");
        assertThat(readEntry(jar, "META-INF/LICENSE")).isEqualTo(licence);
        assertThat(readEntry(clients.resolve("java/flip-client-sources.jar"), "flip/client/Election.java"))
                .contains("class Election");
        assertThat(readEntry(clients.resolve("java/flip-client-javadoc.jar"), "flip/client/Election.html"))
                .contains("isSelected");
        assertThat(clients.resolve("java/flip-client.pom"))
                .content()
                .contains("<version>" + Packages.VERSION + "<", "<licenses>", "<developers>", "<description>")
                .doesNotContain("<parent>", "junit");
        assertThat(clients.resolve("node/LICENSE")).hasContent(licence);
    }

    @Test
    void thePagesLeaveTheInternalsOutAndHaveNoBrokenLink() throws IOException {
        Path doc = root.resolve("usr/share/doc/flip");

        assertThat(doc.resolve("docs/internals")).doesNotExist();
        assertThat(PageLinks.broken(doc)).isEmpty();
    }

    @Test
    void eachAlertNamesAPageOfThePackage() throws IOException {
        String rules = Files.readString(root.resolve("usr/share/flip/prometheus-rules.yml"));

        List<Path> pages = Pattern.compile("file:///([^#\\s]+)")
                .matcher(rules)
                .results()
                .map(link -> root.resolve(link.group(1)))
                .toList();

        assertThat(pages).isNotEmpty().allMatch(Files::isRegularFile);
    }

    /** needrestart evaluates the file as Perl, and looks each service up in this way. */
    @Test
    void needrestartIsToldToLeaveFlipAloneAndKeepsItsOtherOverrides() {
        String file = "/etc/needrestart/conf.d/flip.conf";
        String lookUp = """
                %nrconf = (override_rc => {qr(^dbus) => 0});
                do shift or $@ and die $@;
                for $service (@ARGV) {
                    print "$service " if grep { $service =~ /$_/ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}};
                }
                """;

        String skipped =
                Command.run("perl", "-e", lookUp, root + file, "dbus.service", "flip.service", "flipper.service");

        assertThat(skipped.strip()).isEqualTo("dbus.service flip.service");
        assertThat(Command.run("dpkg-deb", "--info", Packages.deb().toString(), "conffiles"))
                .contains(file);
    }

    @Test
    void systemdFindsNothingWrongWithTheUnit() throws IOException {
        assumeTrue(Command.exists("systemd-analyze"), "systemd is not installed");
        Path unit = root.resolve("flip.service");
        Files.writeString(unit, Files.readString(UNIT).replaceAll("/usr/(bin|lib)/flip", root + "$0"));

        assertThat(Command.run("systemd-analyze", "--man=no", "verify", unit.toString()))
                .isEmpty();
    }

    @Test
    void theUnitReleasesStartsAgainAndLeavesTheEndToTheAgent() throws IOException {
        assertThat(Files.readAllLines(UNIT))
                .contains(
                        "Wants=network-online.target",
                        "After=network-online.target",
                        "StartLimitIntervalSec=0",
                        "ExecStart=/usr/bin/flip agent",
                        "ExecStopPost=/usr/lib/flip/bin/after-stop /usr/bin/flip release",
                        "Restart=always",
                        "RestartSec=1",
                        "RestartPreventExitStatus=2",
                        "KillMode=process",
                        "OOMPolicy=continue",
                        "TimeoutStopSec=10min");
    }

    private static String readEntry(Path jar, String name) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            return Files.readString(files.getPath(name));
        }
    }

    private String flip(String arguments) {
        return Command.run("sh", "-c", "FLIP_ARCHIVE=no \"$0\"/usr/bin/flip " + arguments, root.toString());
    }
}
