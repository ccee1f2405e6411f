package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import flip.agent.config.host.FileOnHost;
import flip.agent.config.json.Problem;
import flip.agent.config.value.Settings;
import flip.agent.hooks.ProgramRunner;
import flip.agent.script.ScriptResolver;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.Program;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SupervisionReaderTest {
    private static String file(String keys) {
        return ("{'key': 'a key of sixteen or more', 'servers': {'a': {'ip': '127.0.0.1', 'port': 1, 'systems': ['s']}}, 'cluster': {'system': {'s': {'run': '/bin/sleep 5', "
                        + keys
                        + "}}}}")
                .replace('\'', '"');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', textBlock = """
        'health': [{'tcp': 'x:1', 'ping': 'x'}]     # exactly one kind
        'health': [{'tcp': 'x:70000'}]              # Write a host and a port
        'health': [{'http': 'ftp://x'}]             # Write a URL
        'health': [{'process': '/bin/chk hunter2'}] # "/bin/chk ***" cannot be checked
        'health': [{'file': 'here'}]                # absolute path
        'health': [{'command': 'a | b'}]            # does not use a shell to run command
        'user': 'www data'                          # is not a valid user name
        'user': '--help'                            # is not a valid user name
        'health': [{'tcp': 'x:1', 'user': 'www'}]   # nothing here would run as this user
        'check': {'process': 'x'}                   # needs either "http" or "tcp"
        'check': {'tcp': 'x:1', 'http': 'http://x'} # needs either "http" or "tcp"
        'check': 'http://127.0.0.1/'                # {"http": "http://127.0.0.1:8080/health"}
        'check': [{'tcp': 'x:1'}]                   # one object, without the brackets of a list
        'check': {'tcp': 'x'}                       # Write a host and a port
        'check': {'tcp': 'x:1', 'status': 200}      # applies only to an "http" check
        'check': {'tcp': 'x:1', 'fall': 3}          # "fall" is not a setting of "check"
        'check': []                                 # must begin with the name
        'check': ['chk', 8080]                      # must be a string in quotes
        'driver': 'flip/jobs', 'run': 'worker'      # must be the name of a script
        'fence': 'flip/jobs'                        # must begin with the name
        'driver': 'ip_driver', 'alive': 'ip_up', 'down': 'ip_down' # cannot be used together with a driver
        'failback': 'never'                         # auto, manual or a duration
                    'follow': 7                                 # Write the path of an election
                    'follow': '/my db'                          # 1 to 128 visible ASCII characters
                    'follow': '/db', 'type': 'replicate'        # cannot follow a leader
                    'follow': '/db', 'failback': 'manual'       # failback must be auto
                    'follow': '/db', 'when_all_fail': 'keep'    # when_all_fail must be release
                    'follow': '/db', 'no_quorum_policy': 'freeze'         # must be stop
                    'follow': '/db', 'data': [{'id': 'x', 'prefer': 'a'}] # cannot prefer a server
        """)
    void aMistakeIsRefusedWithItsPlace(String keys, String words) {
        assertThat(Fixtures.problems(file(keys))).contains("error: $.cluster.system.s.", words);
    }

    private static Supervision read(String keys) {
        return Fixtures.clusterSpec(file(keys))
                .systems()
                .values()
                .asList()
                .get(0)
                .supervision();
    }

    @Test
    void followImpliesStopAndRelease() {
        String text = file("'follow': '/db', 'alive': 'up', 'down': 'down', 'data': ['x']")
                .replace("\"run\": \"/bin/sleep 5\", ", "");

        SystemSpec spec = Fixtures.clusterSpec(text).systems().values().asList().get(0);

        assertThat(spec.supervision().ownership().follow()).hasValue("/db");
        assertThat(spec.supervision().ownership().releasesWhenAllFail()).isTrue();
        assertThat(spec.policy()).isEqualTo(SystemSpec.NoQuorumPolicy.STOP);
    }

    @Test
    void theKeysForFailuresAreRead() {
        Supervision read =
                read("'when_all_fail': 'release', 'restart': 'never', 'fence': 'off', 'fence_timeout': '7 s'");

        assertThat(read.ownership().releasesWhenAllFail()).isTrue();
        assertThat(read.job().restart()).isEqualTo("never");
        assertThat(read.fence().timeout()).hasSeconds(7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', textBlock = """
        {'tcp': 'localhost:80'} # JOB
        'has_route'             # SCRIPTS
        """)
    void onlyAFailedCheckOfTheServiceRestartsTheJobBesideScripts(String check, Step blamed) {
        String keys = "'alive': 'up', 'down': 'down', 'data': ['x'], 'check': " + check;

        assertThat(Fixtures.clusterSpec(file(keys)).systems().values())
                .map(SystemSpec::checkedStep)
                .containsExactly(blamed);
    }

    @Test
    void aFenceNeedsAWrittenTimeout() {
        assertThat(Fixtures.problems(file("'fence': 'off'")))
                .contains("error: ", "a fence needs a \"fence_timeout\"", "flip carries on");
    }

    @Test
    void aStartOnTheConfigurationInForceOffersOnlyTheProgramsOfTheFile(@TempDir Path folder) throws IOException {
        String inForce = Fixtures.clusterSpec(file("'change': '/bin/sh -c reboot'"))
                .configuration()
                .text();
        Path file = Files.writeString(folder.resolve("flip.json"), file("'retrys': 1"));

        ReadResult result = ConfigurationFile.readAtStart(
                file, new LocalIdSource.Named("a"), dataDir -> Optional.of(inForce), List::of);

        Settings settings = ((ReadResult.Accepted) result).settings();
        assertThat(settings.clusterSpec().configuration().text()).isEqualTo(inForce);
        assertThat(settings.specOfFile()).isEmpty();
        assertThat(settings.programsInFile()).extracting(Program::name).containsExactly("/bin/sleep");
    }

    @Test
    void theClusterCanBringNeitherArgumentsNorPrograms(@TempDir Path folder) throws IOException {
        Path later = Files.writeString(folder.resolve("flip.json"), file("'check': '/bin/sleep 7'"));
        Settings own = Fixtures.accepted(file("'retries': 1"), new LocalIdSource.Anyone());

        try (ProgramRunner runner = ProgramRunner.ofFile(own, later)) {
            assertThat(List.of("/bin/sleep 5", "/bin/sleep 6", "/bin/sleep 7", "/bin/sleep", "/bin/sh"))
                    .filteredOn(it -> runner.find(new Program(ImmutableList.copyOf(it.split(" ", -1))))
                            instanceof ScriptResolver.Found.Script)
                    .containsExactly("/bin/sleep 5", "/bin/sleep 7");
        }
    }

    @Test
    void aJobWithoutArgumentsIsOfferedAsExactlyThatCommand(@TempDir Path folder) throws IOException {
        String before = file("'retries': 1");
        String after = before.replace("/bin/sleep 5", "/bin/true");
        Path file = Files.writeString(folder.resolve("flip.json"), after);
        Program job = new Program(ImmutableList.of("/bin/true"));

        // The file was either read at the start, or copied to the server later.
        for (String atStart : List.of(after, before)) {
            Settings own = Fixtures.accepted(atStart, new LocalIdSource.Anyone());
            try (ProgramRunner runner = ProgramRunner.ofFile(own, file)) {
                assertThat(runner.find(job)).isInstanceOf(ScriptResolver.Found.Script.class);
                assertThat(runner.run(job, List.of("from the cluster"), "", Duration.ofMinutes(1), _ -> {})
                                .join()
                                .reason())
                        .contains("does not offer /bin/true");
            }
        }
    }

    @Test
    void aHookWithoutArgumentsThatIsNotOfferedYetCannotRunAsAJob(@TempDir Path folder) throws IOException {
        Path later = Files.writeString(folder.resolve("flip.json"), file("'change': '/bin/true'"));
        Settings own = Fixtures.accepted(file("'retries': 1"), new LocalIdSource.Anyone());

        try (ProgramRunner runner = ProgramRunner.ofFile(own, later)) {
            assertThat(runner.find(new Program(ImmutableList.of("/bin/true"))))
                    .isInstanceOf(ScriptResolver.Found.Missing.class);
        }
    }

    @Test
    void theChildrenOfChecksDoNotPileUp(@TempDir Path folder) {
        Settings own = Fixtures.accepted(
                file("'check': ['/bin/sh', '-c', 'sleep 60 & echo $!']")
                        .replace("{\"key", "{\"data_dir\": \"" + folder + "\", \"key"),
                new LocalIdSource.Anyone());
        SystemSpec spec = own.clusterSpec().systems().values().asList().get(0);
        List<String> children = new ArrayList<>();

        try (ProgramRunner runner = ProgramRunner.ofFile(own, folder)) {
            for (int tries = 0; tries < 10; tries++) {
                runner.run(
                                spec.supervision().verification().check(),
                                spec.supervision().execution().user(),
                                spec.groups().get(0).data().get(0),
                                Map.of("FLIP_EVENT", "check"),
                                spec.timeout(),
                                children::add)
                        .join();
            }

            assertThat(children).hasSize(10);
            await().until(() -> children.stream().noneMatch(pid -> Files.exists(Path.of("/proc", pid, "exe"))));
        }
    }

    @Test
    void aSystemAndACheckEachHaveTheirOwnUser() {
        Supervision read = read("'user': 'app', 'health': [{'command': 'a', 'user': 'db:adm'}, {'command': 'b'}]");

        assertThat(read.execution().user()).contains(new RunAs("app", Optional.empty()));
        assertThat(read.health().get(0).user()).contains(new RunAs("db", Optional.of("adm")));
        assertThat(read.health().get(1).user()).isEmpty();
    }

    @Test
    void aChangedUserCountsAsAnotherTool() {
        ConfiguredDatum before = datumOf("a");

        assertThat(before.worksLike(datumOf("a"))).isTrue();
        assertThat(before.worksLike(datumOf("b"))).isFalse();
        assertThat(before.runsLike(datumOf("b"))).isFalse();
        assertThat(before.releasesLike(datumOf("b"))).isFalse();
    }

    private static ConfiguredDatum datumOf(String user) {
        String text = file("'alive': 'up', 'down': 'down', 'data': ['x'], 'user': '" + user + "'");
        SystemSpec spec = Fixtures.clusterSpec(text).systems().values().asList().get(0);
        return new ConfiguredDatum(text, spec, spec.groups().get(0).data().get(0));
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void aUserWhoCanReadTheKeyGetsAWarning(@TempDir Path folder) throws IOException {
        Path path = Files.writeString(
                folder.resolve("flip.json"),
                file("'user': 'nobody', 'health': [{'command': 'a', 'user': 'flip-unknown'}]"));
        Settings settings =
                ((ReadResult.Accepted) ConfigurationFile.read(path, new LocalIdSource.Named("a"), false)).settings();
        assertThat(new FileOnHost(path, settings).accessWarnings()).isEmpty();

        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(new FileOnHost(path, settings).accessWarnings())
                .extracting(Problem::what)
                .containsExactly("user nobody can read the cluster key in " + path);
    }
}
