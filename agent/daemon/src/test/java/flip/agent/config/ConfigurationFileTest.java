package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.config.host.DefaultPaths;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problem;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.config.value.Settings;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

class ConfigurationFileTest {
    @TempDir
    private Path folder = Path.of("");

    @Test
    void theDocumentedFileIsAccepted() {
        Settings settings = Fixtures.accepted(Fixtures.documented(), new LocalIdSource.OfHost("some-other-name"));

        ClusterConfig configuration = settings.clusterSpec().configuration();
        assertThat(settings.self()).isEqualTo(new ServerId("flip"));
        assertThat(settings.keys().values()).containsExactly("secret");
        assertThat(settings.logLevel()).isEqualTo(Level.INFO);
        assertThat(settings.bindHost()).isEqualTo("127.0.0.1");
        assertThat(configuration.version()).isZero();
        assertThat(configuration.quorum()).isEqualTo(2);
        assertThat(configuration.timing())
                .isEqualTo(new Timing(
                        Duration.ofMillis(1000),
                        Duration.ofMillis(1500),
                        Duration.ofMillis(375),
                        Duration.ofSeconds(5),
                        3));
        assertThat(configuration.roster().servers())
                .containsExactly(
                        new Server(new ServerId("flip1"), "127.0.0.1", 2201, 1, true),
                        new Server(new ServerId("flip"), "127.0.0.1", 2200, Server.LAST, true),
                        new Server(new ServerId("flip2"), "127.0.0.1", 2202, Server.LAST, true));
        SystemSpec ip = settings.clusterSpec().systems().values().asList().get(0);
        assertThat(ip.name()).isEqualTo("ip");
        assertThat(ip.kind()).isEqualTo(SystemSpec.Kind.SHARD);
        assertThat(ip.policy()).isEqualTo(SystemSpec.NoQuorumPolicy.FREEZE);
        assertThat(ip.servers()).containsExactly(new ServerId("flip1"), new ServerId("flip"));
        assertThat(ip.groups()).extracting(group -> group.name()).containsExactly("192.168.0.1", "192.168.0.2");
        assertThat(ip.firstStep()).isEqualTo(new ResourceAgent.Scripts("ip_up", "ip_down"));
    }

    @Test
    void aSystemIsHeldByScriptsOrByADriver() {
        ClusterSpec clusterSpec = Fixtures.clusterSpec(Fixtures.text(Fixtures.resource("config/good/driver.json")));

        SystemSpec ip = Objects.requireNonNull(clusterSpec.systems().get("ip"));
        assertThat(ip.firstStep()).isEqualTo(new ResourceAgent.Driver("ip_driver"));
        assertThat(ip.parallel()).isEqualTo(128);
        assertThat(ip.groups())
                .flatExtracting(DataGroup::data)
                .extracting(Datum::configJson)
                .containsExactly(
                        "{\"interface\":\"eth0\",\"kernel_lease\":true}",
                        "{\"interface\":\"eth0\",\"kernel_lease\":false}");
        SystemSpec job = Objects.requireNonNull(clusterSpec.systems().get("job"));
        assertThat(job.firstStep()).isEqualTo(new ResourceAgent.Driver("/opt/job/driver"));
        assertThat(job.parallel()).isEqualTo(4);
        assertThat(job.groups())
                .flatExtracting(DataGroup::data)
                .extracting(Datum::configJson)
                .containsExactly("{}");
    }

    @Test
    void theShippedExampleIsTheDocumentedCluster() {
        Path root = Path.of(System.getProperty("flip.repository", "../.."));

        Settings shipped =
                Fixtures.accepted(Fixtures.text(root.resolve("config/flip.json")), new LocalIdSource.Anyone());

        assertThat(shipped)
                .usingRecursiveComparison()
                .ignoringFields("warnings")
                .isEqualTo(Fixtures.accepted(Fixtures.documented(), new LocalIdSource.Anyone()));
    }

    @Test
    void theIdOnTheCommandLineWins() {
        Settings settings = Fixtures.accepted(Fixtures.documented(), new LocalIdSource.Named("flip2"));

        assertThat(settings.self()).isEqualTo(new ServerId("flip2"));
    }

    @Test
    void withoutAnIdTheNameOfTheHostCounts() {
        String text = Fixtures.documented().replace("\"id\" : \"flip\"\n\t,", "");

        assertThat(Fixtures.accepted(text, new LocalIdSource.OfHost("flip1")).self())
                .isEqualTo(new ServerId("flip1"));
        assertThat(Fixtures.accepted(text, new LocalIdSource.OfHost("flip1.example.com"))
                        .self())
                .isEqualTo(new ServerId("flip1"));
        String whole = text.replace("\"flip1\"", "\"flip1.example.com\"");
        assertThat(Fixtures.accepted(whole, new LocalIdSource.OfHost("flip1")).self())
                .isEqualTo(new ServerId("flip1.example.com"));
        assertThat(Fixtures.read(whole, new LocalIdSource.OfHost("flip1.example.org"))
                        .report())
                .contains("the name of this host is \"flip1.example.org\"");
        assertThat(Fixtures.read(text, new LocalIdSource.OfHost("flop1")).report())
                .contains("the file has no \"id\", and the name of this host is \"flop1\", but the" + " servers are")
                .contains("Did you mean \"flip1\"?");
        assertThat(Fixtures.read(text, new LocalIdSource.Named("nobody")).report())
                .contains("this server was started as \"nobody\", but the servers are")
                .contains("start with -n ID");
    }

    @Test
    void withoutAnIdAndAKnownNameTheAddressOfTheHostCounts() {
        String text = """
                {"key": "0123456789abcdef", "servers": {
                  "here": {"ip": "127.0.0.1", "port": 2200},
                  "there": {"ip": "192.0.2.1", "port": 2200},
                  "name": {"ip": "localhost", "port": 2200}}}
                """;

        assertThat(Fixtures.accepted(text, new LocalIdSource.OfHost("ip-10-0-0-1"))
                        .self())
                .isEqualTo(new ServerId("here"));
        assertThat(Fixtures.accepted(text, new LocalIdSource.OfHost("there")).self())
                .isEqualTo(new ServerId("there"));
    }

    @Test
    void aByteOrderMarkAndWindowsLineEndsDoNoHarm() {
        String text = "\ufeff" + Fixtures.documented().replace("\n", "\r\n");

        Settings settings = Fixtures.accepted(text, new LocalIdSource.Anyone());

        assertThat(settings.clusterSpec()).isEqualTo(Fixtures.clusterSpec(Fixtures.documented()));
        assertThat(settings.warnings())
                .extracting(problem -> problem.position().line())
                .containsExactly(5);
    }

    @Test
    void anUnreadableFileIsReportedInOneLine() throws IOException {
        Path binary = Files.write(folder.resolve("binary"), new byte[] {'{', (byte) 0xff, '}'});
        Path large = Files.writeString(folder.resolve("large"), " ".repeat(5 << 20));

        assertThat(read(folder.resolve("nowhere.json")))
                .endsWith(
                        "nowhere.json: error: $: there is no such file (Correct its path, copy it from another server, or write the file with `flip init`.)");
        assertThat(read(binary)).contains("the file is not UTF-8 text");
        assertThat(read(large)).contains("the file has more than 4194304 bytes");
        assertThat(read(folder)).contains("this is a directory, not a file (Give the path of the file in it");
    }

    @Test
    void serversThatShareAnAddressGetPathsOfTheirOwn() {
        Settings flip = Fixtures.accepted(Fixtures.documented(), new LocalIdSource.Named("flip"));
        Settings flip1 = Fixtures.accepted(Fixtures.documented(), new LocalIdSource.Named("flip1"));

        assertThat(flip.dataDir()).endsWithRaw(Path.of("flip"));
        assertThat(flip1.dataDir()).endsWithRaw(Path.of("flip1"));
        assertThat(flip1.dataDir().getParent()).isEqualTo(flip.dataDir().getParent());
        assertThat(flip.adminSocket()).isNotEqualTo(flip1.adminSocket());
    }

    @Test
    void aNameIsNoAddressToListenOn() {
        String named = Fixtures.documented().replaceFirst("\\{", "{\"bind\": \"web1\",");

        assertThat(Fixtures.problems(named)).contains("bind \"web1\" is not an address");
    }

    @Test
    void relativePathsStartAtTheFolderOfTheFile() {
        ReadResult readResult = Fixtures.read(Fixtures.resource("config/good/everything.json"), true);

        Settings settings = ((ReadResult.Accepted) readResult).settings();
        assertThat(settings.dataDir()).isEqualTo(Path.of("/etc/flip/state"));
        assertThat(settings.adminSocket()).isEqualTo(Path.of("/etc/flip/flip.sock"));
        assertThat(settings.scriptsDirs().folders())
                .containsExactly(Path.of("/etc/flip/scripts"), Path.of("/opt/scripts"));
        assertThat(settings.scriptsDirs().trusts(65534)).isTrue();
        assertThat(settings.bindHost()).isEqualTo("0.0.0.0");
    }

    @Test
    void scriptsAreFirstLookedUpBesideTheFileOrItsFolder() {
        Settings settings = Fixtures.accepted(Fixtures.documented(), new LocalIdSource.Anyone());

        assertThat(settings.scriptsDirs().folders())
                .containsExactly(Path.of("/etc/flip/scripts"), Path.of("/usr/share/flip/scripts"));
        assertThat(DefaultPaths.scriptsDirs(Path.of("/opt/flip/etc/flip.json")).folders())
                .startsWith(Path.of("/opt/flip/etc/scripts"), Path.of("/opt/flip/scripts"));
    }

    @Test
    void aFileInTheRootFolderOffersNothingOfTheWorkingDirectory() {
        assertThat(DefaultPaths.scriptsDirs(Path.of("/flip.json")).folders())
                .startsWith(Path.of("/scripts"), Path.of("/etc/flip/scripts"));
    }

    @Test
    void scriptsInDefaultFoldersMustBelongToRootOrTheOwnerOfTheFile() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        Path file = Files.writeString(folder.resolve("flip.json"), Fixtures.documented());
        Files.setAttribute(file, "unix:uid", 65534);

        assertThat(scriptsDirs(file).trusts(0)).isTrue();
        assertThat(scriptsDirs(file).trusts(65534)).isTrue();
        assertThat(scriptsDirs(file).trusts(65533)).isFalse();
    }

    private static ScriptsDirs scriptsDirs(Path file) {
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Anyone(), false);
        return ((ReadResult.Accepted) readResult).settings().scriptsDirs();
    }

    @Test
    void aVeryLongNumberIsReportedWithItsPosition() {
        assertThat(Fixtures.problems(Fixtures.documented()
                        .replace("\"quorum\" : 2", "\"version\": 9999999999999999999, \"quorum\": 2")))
                .contains("version must be a whole number")
                .contains("9999999999999999999");
    }

    @Test
    void aMissingQuoteIsReported() {
        assertThat(Fixtures.problems("{\"a\": \"x\n")).contains("this string is never closed");
        assertThat(Fixtures.problems("{\"a\": \"x")).contains("this string is never closed");
        assertThat(Fixtures.problems("{\"a\": \"x\n\", \"b\": 1}"))
                .contains("a line break or a control character in it, or lacks its closing quote");
    }

    @Test
    void aFileThatIsCutOffAnywhereIsRefused() {
        String text = Fixtures.documented().stripTrailing();
        for (int length = 0; length < text.length(); length++) {
            ReadResult readResult = Fixtures.read(text.substring(0, length), new LocalIdSource.Anyone());

            assertThat(readResult).as("cut at %d", length).isInstanceOf(ReadResult.Refused.class);
            assertThat(readResult.problems()).isNotEmpty();
        }
    }

    @Test
    @Tag("extras")
    void anyChangeOfTheFileIsAcceptedOrReported() {
        String text = Fixtures.text(Fixtures.resource("config/good/everything.json"));
        String typed = "\"'{}[],:0-9.eE \n\t\\ux\u0001tfn#/";
        for (int seed = 0; seed < 3000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            StringBuilder changed = new StringBuilder(text);
            for (int time = random.nextInt(3); time >= 0; time--) {
                int at = random.nextInt(changed.length());
                switch (random.nextInt(3)) {
                    case 0 -> changed.deleteCharAt(at);
                    case 1 -> changed.setCharAt(at, typed.charAt(random.nextInt(typed.length())));
                    default -> changed.insert(at, typed.charAt(random.nextInt(typed.length())));
                }
            }

            ReadResult readResult = Fixtures.read(changed.toString(), new LocalIdSource.Anyone());

            assertThat(readResult instanceof ReadResult.Accepted
                            || !readResult.problems().isEmpty())
                    .as("seed %d", seed)
                    .isTrue();
            for (Problem problem : readResult.problems()) {
                assertThat(problem.report()).as("seed %d", seed).isNotEmpty();
            }
        }
    }

    @Test
    void deepNestingIsRefused() {
        String deep = "[".repeat(100_000);

        assertThat(Fixtures.problems(deep)).contains("this is nested too deeply");
        assertThat(Fixtures.problems("[".repeat(JsonParser.MAX_LEVELS + 1))).contains("this is nested too deeply");
        assertThat(Fixtures.problems("[".repeat(JsonParser.MAX_LEVELS))).contains("the JSON ends unexpectedly");
    }

    /** Another server may propose any text. It must not take more memory than an agent has. */
    @Test
    void aConfigurationOverTheLimitsIsRefused() {
        String many = "[" + "1,".repeat(JsonParser.MAX_VALUES) + "1]";
        String longKey = "{\"" + "k".repeat(JsonParser.MAX_KEY_LENGTH + 1) + "\": 1}";

        assertThat(Fixtures.problems(many)).contains("the file has more than " + JsonParser.MAX_VALUES + " values");
        assertThat(Fixtures.problems(longKey))
                .contains("the name of a setting may have at most " + JsonParser.MAX_KEY_LENGTH + " characters");
    }

    @Test
    void aPathThatIsTooLongToReadIsCut() {
        String key = "k".repeat(JsonParser.MAX_KEY_LENGTH);

        assertThat(SourcePosition.member("$", key)).isEqualTo("$[\"" + "k".repeat(80) + "...\"]");
        assertThat(SourcePosition.member(SourcePosition.item("x".repeat(300), 1), "more"))
                .isEqualTo("x".repeat(240) + "...");
    }

    private static String read(Path file) {
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Anyone(), false);
        assertThat(readResult).isInstanceOf(ReadResult.Refused.class);
        assertThat(readResult.problems()).hasSize(1);
        return readResult.problems().get(0).line();
    }
}
