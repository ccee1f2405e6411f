package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.gson.JsonPrimitive;
import flip.agent.api.CommandResponse;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.DocumentDraft;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flip apply} and its short cuts: the effect of a change decides. Texts have apostrophes for quotes. */
class ApplyTest {
    private static final String FILE = """
            {'guard': 400,
             'servers': {'a': {'ip': '127.0.0.1', 'port': 1, 'systems': ['ip', 'job']},
                         'b': {'ip': '127.0.0.1', 'port': 2, 'systems': ['ip', 'job']},
                         'c': {'ip': '127.0.0.1', 'port': 3}, 'd': {'ip': '127.0.0.1', 'port': 4, 'voter': false}},
             'cluster': {'system': {
               'ip': {'driver': 'ip_driver', 'data': ['10.0.0.50', '10.0.0.51/24'], 'config': {'interface': 'eth0'}},
               'job': {'alive': 'up', 'down': 'down', 'no_quorum_policy': 'stop', 'data': ['mail'],
                       'fence': 'off', 'fence_timeout': 5000}}}}
            """;

    private static final String STORE = "{'program': 'witness_s3'}";
    private static final String GATEWAY = "{'gateway': '10.0.0.254', 'accept_two_owners': true}";

    private final InstantCluster cluster;
    private final Path folder;

    ApplyTest(@TempDir Path folder) {
        this.folder = folder;
        cluster = new InstantCluster(folder);
        cluster.hasPrograms = true;
        cluster.document = firstDocument(FILE);
    }

    private CommandResponse apply(String text, boolean force) {
        return cluster.order("'command': 'apply', 'force': " + force + ", 'configuration': "
                + new JsonPrimitive(text.replace('\'', '"')));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            '10.0.0.50',          | ""                                                   | removes 10.0.0.50
            'ip', 'job'           | 'ip'                                                 | removes mail
            'd':                  | 'e':                                                 | removes the server d
            'stop'                | 'freeze'                                             | from `stop` to `freeze`
            'ip_driver'           | 'ip_driver', 'kernel_lease': false                   | `kernel_lease`
            'ip_driver'           | 'my_driver'                                          | `kernel_lease`
            'port': 2             | 'port': 2, 'config': {'ip': {'kernel_lease': false}} | `kernel_lease`
            'driver': 'ip_driver' | 'alive': 'ip_up', 'down': 'ip_down'                  | nothing is released when the agent is killed
            'ip_driver'           | 'ip_driver', 'type': 'replicate'                     | on every server
            'ip_driver'           | 'ip_driver', 'conflict': 'report'                    | `yield`
            'fence': 'off',       | ""                                                   | `fence`
            5000                  | 4000                                                 | `fence`
            """)
    void aRemovalOrAWeakerProtectionNeedsForce(String old, String replacement, String risk) {
        String text = FILE.replace(old, replacement);

        assertThatThrownBy(() -> apply(text, false)).hasMessageContainingAll(risk, "--force");
        assertThat(cluster.now().revision()).isZero();

        assertThat(apply(text, true).warnings()).anyMatch(it -> it.contains(risk));
        assertThat(cluster.now().fileVersion()).isEqualTo(1);
    }

    /** Gives the system ip these settings beside its driver. */
    private static String withSettings(String settings) {
        return FILE.replace("'driver'", settings + (settings.isEmpty() ? "" : ", ") + "'driver'")
                .replace("'data': ['10", "'type': 'singleton', 'data': ['10");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'health': [{'tcp': 'h:1'}, {'file': '/x'}]    | ""                            | `tcp h:1` of system ip, `file /x`
            'health': [{'tcp': 'h:1'}, {'tcp': 'h:2'}]    | 'health': [{'tcp': 'h:2', 'fall': 9}] | removes the health check `tcp h:1` of system ip.
            'health': [{'tcp': 'h:1'}, {'file': '/x'}]    | 'health': [{'file': '/y'}]    | removes the health check `tcp h:1` of system ip.
            'health': [{'process': 'db -psecret'}]        | ""                            | `process db ***`
            'check': 'up'                                 | 'health': [{'tcp': 'h:1'}]    | removes the `check` of system ip
            'check': {'tcp': 'h:1'}                       | ""                            | removes the `check` of system ip
            'check': 'up', 'user': 'nobody'               | 'check': 'up'                 | removes the `user` of system ip
            'health': [{'command': 'up', 'user': 'nobody'}] | 'health': [{'command': 'up'}] | `user` of the health check `command up`
            'alive': 'up', 'down': 'down'                 | ""                            | removes the step `alive` of system ip
            'run': 'up'                                   | ""                            | removes the step `run` of system ip
            'unit': 'app.service'                         | ""                            | removes the step `unit` of system ip
            """)
    void aFileThatLacksACheckAUserOrAStepNeedsForce(String active, String outdated, String removal) {
        cluster.document = firstDocument(withSettings(active));

        assertThatThrownBy(() -> apply(withSettings(outdated), false))
                .hasMessageContainingAll(removal, "may be outdated", "flip config --diff", "--force");
        assertThat(cluster.now().revision()).isZero();

        assertThat(apply(withSettings(outdated), true).warnings()).anyMatch(it -> (it + ".").contains(removal));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'health': [{'tcp': 'h:1'}]                      | 'health': [{'file': '/x'}]
            'health': [{'tcp': 'h:1'}, {'file': '/x'}]      | 'health': [{'file': '/y'}, {'tcp': 'h:1', 'fall': 9}]
            'health': [{'command': 'up', 'user': 'nobody'}] | 'health': [{'tcp': 'h:1'}]
            'health': [{'command': 'up', 'user': 'nobody'}] | 'health': [{'command': 'up', 'user': 'daemon'}]
            'check': {'tcp': 'h:1'}                         | 'check': 'up'
            'check': 'up', 'user': 'nobody'                 | 'check': 'up', 'user': 'daemon'
            'run': 'up'                                     | 'alive': 'up', 'down': 'down'
            """)
    void editingOrReplacingNeedsNoForce(String before, String after) {
        cluster.document = firstDocument(withSettings(before));

        assertThat(apply(withSettings(after), false).outcome()).isEqualTo(CommandResponse.DONE);
    }

    /** A reload accepts the removal of the former entries, so only these warnings make it refuse such a file. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'ip': {'driver'                | 'vip': {'driver'
            ['10.0.0.50', '10.0.0.51/24'] | ['10.0.0.50/24', '10.0.0.51']
            """)
    void anAddressThatIsRenamedStillCountsAsWeakened(String old, String replacement) {
        String renamed = FILE.replace(old, replacement);
        String text = replacement.contains("vip") ? renamed.replace("['ip',", "['vip',") : renamed;

        assertThatThrownBy(() -> apply(text, false)).message().doesNotContain("weakens");
        assertThatThrownBy(() -> apply(text.replace("'ip_driver'", "'ip_driver', 'kernel_lease': false"), false))
                .hasMessageContaining("loses a `kernel_lease`");
    }

    private static String pair(String witness) {
        return """
                {'witness': %s,
                 'servers': {'a': {'ip': '127.0.0.1', 'port': 1}, 'b': {'ip': '127.0.0.1', 'port': 2, 'systems': ['ip']}},
                 'cluster': {'system': {
                   'ip': {'driver': 'ip_driver', 'data': ['10.0.0.50'], 'config': {'interface': 'eth0'}}}}}
                """.formatted(witness).replace('\'', '"');
    }

    @Test
    void keysOfThisServerThatNeedARestartAreNamed() throws IOException {
        Files.writeString(
                folder.resolve("flip.json"),
                InstantCluster.FILE.formatted(folder).replace("\"servers\"", "\"admin\": {\"http\": {}}, \"servers\""));

        CommandResponse answer = apply(FILE, false);

        assertThat(answer.restartNeeded()).containsExactly("admin.http");
        assertThat(answer.message()).contains("the cluster's settings in this file are already active");
    }

    @Test
    void aChangeToTheGatewayNeedsForceAndNoOtherChangeOfTheWitness() {
        apply(pair(STORE), true);

        assertThatThrownBy(() -> apply(pair(GATEWAY), false))
                .hasMessageContainingAll("makes 10.0.0.254 the witness", "split brain", "--force");

        assertThat(apply(pair(GATEWAY), true).outcome()).isEqualTo(CommandResponse.DONE);
        assertThat(apply(pair(GATEWAY.replace("254", "253")), false).outcome()).isEqualTo(CommandResponse.DONE);
        assertThat(apply(pair(STORE), false).outcome()).isEqualTo(CommandResponse.DONE);
    }

    @Test
    void aNewWitnessThatFailsItsTrialIsRefusedEvenWithForce() {
        cluster.witnessFailure = Optional.of("HTTP 403");
        String refusal = "is refused, because a cannot use the witness: HTTP 403";
        String ofAnotherServer = new AgreedSpecReader(new ServerId("b"))
                .read(pair(STORE))
                .configuration()
                .text();

        assertThatThrownBy(() -> apply(pair(STORE), true)).hasMessageContaining(refusal);
        assertThat(cluster.commandExecutor.validator().check(ofAnotherServer)).contains(refusal);
        assertThat(cluster.now().revision()).isZero();
    }

    @Test
    void aWitnessInForceThatFailsBlocksNoChange() {
        apply(pair(STORE), true);
        cluster.witnessFailure = Optional.of("HTTP 403");

        assertThat(cluster.order("'command': 'data add', 'data': ['10.0.0.52']").outcome())
                .isEqualTo(CommandResponse.DONE);
    }

    @Test
    void aCheckIsChangedAgainAndAgain() {
        for (int port = 80; port < 83; port++) {
            String text = FILE.replace("'driver'", "'health': [{'tcp': '127.0.0.1:" + port + "'}], 'driver'");

            assertThat(apply(text, false).outcome()).isEqualTo(CommandResponse.DONE);
            assertThat(apply(text, false).outcome()).isEqualTo(CommandResponse.UNCHANGED);
        }
        assertThat(cluster.now().fileVersion()).isEqualTo(3);
    }

    /** That file would otherwise undo the next change, at a restart. */
    @Test
    void aHigherVersionAloneComesIntoForce() {
        apply(FILE.replace("'guard'", "'version': 7, 'guard'"), false);

        assertThat(cluster.now().fileVersion()).isEqualTo(7);
    }

    @Test
    void aServerThatDoesNotAnswerTheCheckLeavesTheChangeIncomplete() {
        cluster.silent = Set.of(new ServerId("b"));

        CommandResponse answer = cluster.order("'command': 'data add', 'data': ['10.0.0.52']");

        assertThat(answer.outcome()).isEqualTo(CommandResponse.DONE);
        assertThat(answer.complete()).isFalse();
        assertThat(answer.message()).contains("but b did not report in time");
    }

    @Test
    void addingSkipsWhatIsThere() {
        String add = "'command': 'data add', 'data': ['10.0.0.51', '10.0.0.52', '10.0.0.52']";

        CommandResponse answer = cluster.order(add);

        assertThat(answer.message()).startsWith("10.0.0.52 is added to ip").contains("(10.0.0.51 is already in ip)");
        assertThat(answer.undo()).isEqualTo("flip data remove ip 10.0.0.52");
        assertThat(cluster.order(add).outcome()).isEqualTo(CommandResponse.UNCHANGED);
    }

    @Test
    void removingSkipsWhatIsNotThere() {
        String remove = "'command': 'data remove', 'data': ['10.0.0.59', '10.0.0.51', '10.0.0.51/24']";

        assertThat(cluster.order(remove).message())
                .startsWith("10.0.0.51/24 is removed from ip")
                .contains("10.0.0.59 is not in any system");
        assertThat(cluster.order(remove).outcome()).isEqualTo(CommandResponse.UNCHANGED);
    }

    /** To report success would make the operator believe that nobody serves it any more. */
    @ParameterizedTest
    @ValueSource(strings = {"'10.0.0.51/25'", "'10.0.0.51', 'print'"})
    void removingDoesNotSkipWhatHasAnotherPrefixOrIsInAnotherSystem(String data) {
        cluster.order("'command': 'data add', 'data': ['print']");

        assertThatThrownBy(() -> cluster.order("'command': 'data remove', 'data': [" + data + "]"))
                .hasMessageContaining("no address or job");
    }

    @Test
    void removingDoesNotSkipAnAddressWhoseZoneWasLeftOut() {
        cluster.versions.put(new ServerId("d"), new AgentVersion(AgentVersion.LEVEL, "new"));
        cluster.order("'command': 'data add', 'data': ['fe80::1%lo/64']");

        assertThatThrownBy(() -> cluster.order("'command': 'data remove', 'data': ['fe80::1']"))
                .hasMessageContaining("no address or job");
        assertThat(cluster.order("'command': 'data remove', 'data': ['fe80::1%eth7']")
                        .outcome())
                .isEqualTo(CommandResponse.UNCHANGED);
    }

    @Test
    void itemsOfSeveralSystemsAreDisabledTogether() {
        cluster.versions.put(new ServerId("d"), new AgentVersion(AgentVersion.LEVEL, "new"));
        cluster.order("'command': 'data add', 'data': ['print']");

        assertThat(cluster.order("'command': 'disable', 'datum': '10.0.0.51,print'")
                        .undo())
                .isEqualTo("flip enable ip/10.0.0.51/24,job/print");
        assertThat(cluster.order("'command': 'enable', 'datum': 'ip/10.0.0.51/24,job/print'")
                        .outcome())
                .isEqualTo(CommandResponse.DONE);
    }

    @Test
    void aShortCutFindsItsSystemAndNeedsNoForce() {
        assertThat(cluster.order("'command': 'data add', 'data': ['10.0.0.52']").message())
                .contains("added to ip");
        assertThat(cluster.order("'command': 'data add', 'data': ['print']").message())
                .contains("added to job");
        assertThatThrownBy(() -> cluster.order("'command': 'data add', 'data': ['ip']"))
                .hasMessageContaining("ip is a system");

        CommandResponse removed = cluster.order("'command': 'data remove', 'data': ['10.0.0.51']");

        assertThat(removed.message()).startsWith("10.0.0.51/24 is removed from ip");
        assertThat(removed.warnings()).isEmpty();
        assertThat(cluster.order("'command': 'server remove', 'server': 'd'").warnings())
                .isEmpty();
    }

    @Test
    void aPortThatIsInUseIsRefused() throws IOException {
        try (ServerSocket other = new ServerSocket(0)) {
            assertThatThrownBy(() -> apply(FILE.replace("'port': 1", "'port': " + other.getLocalPort()), true))
                    .hasMessageContaining("cannot open its new `port`");
        }
    }

    @ParameterizedTest
    @CsvSource({"ip_driver, false", "my_driver, true"})
    void aShorterGuardIsARiskUnlessTheKernelStopsTheAddress(String driver, boolean isRisk) {
        String before = FILE.replace("ip_driver", driver).replace("'stop'", "'freeze'");
        apply(before, true);

        CommandResponse answer = apply(before.replace("'guard': 400", "'guard': 300"), true);

        assertThat(answer.warnings()).hasSize(isRisk ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""             | ""             | ""            | 'guard': 2000, | false
            ""             | ""             | 'guard': 400, | ""             | false
            'guard': 2000, | ""             | ""            | 'guard': 2000, | false
            'guard': 400,  | ""             | 'guard': 300, | ""             | false
            ""             | 'guard': 2000, | ""            | ""             | false
            ""             | 'guard': 2000, | ""            | 'guard': 1000, | true
            'guard': 2000, | ""             | ""            | 'guard': 1000, | true
            """)
    void onlyAGuardThatWasWrittenNeedsForceToBeShortened(
            String clusterBefore, String systemBefore, String clusterAfter, String systemAfter, boolean isRisk) {
        apply(withGuards(clusterBefore, systemBefore), true);

        CommandResponse answer = apply(withGuards(clusterAfter, systemAfter), true);

        assertThat(answer.warnings()).hasSize(isRisk ? 1 : 0);
    }

    private static String withGuards(String ofCluster, String ofSystem) {
        return FILE.replace("'guard': 400,", ofCluster).replace("'alive': 'up',", ofSystem + "'alive': 'up',");
    }

    private static String withCheck(String keys) {
        return FILE.replace("'driver'", "'health': [{'tcp': '127.0.0.1:81'" + keys + "}], 'driver'");
    }

    @Test
    void aNewCheckThatFailsOnEveryServerNeedsForce() {
        cluster.failing = Set.of("a", "b");

        assertThatThrownBy(() -> apply(withCheck(""), false))
                .hasMessageContainingAll(
                        "makes a, b unhealthy for ip", "tcp 127.0.0.1:81", "Connection refused", "--force");
        assertThat(cluster.now().revision()).isZero();
        assertThat(apply(withCheck(""), true).warnings()).anyMatch(it -> it.contains("Connection refused"));
        assertThat(apply(withCheck(", 'fall': 9"), false).warnings())
                .as("a check that is only tuned")
                .isEmpty();
    }

    @Test
    void aNewCheckThatFailsOnOneServerIsAWarning() {
        cluster.failing = Set.of("b");

        assertThat(apply(withCheck(", 'penalty': 5"), false).warnings())
                .singleElement()
                .asString()
                .contains("makes b deprioritized for ip");
    }

    /** Puts a role check in force that passes only on b, and returns the same file with a typing error in it. */
    private String withMistypedRoleCheck() {
        String file = withCheck(", 'role': true");
        apply(file, true);
        cluster.conditions = ImmutableSortedMap.of(
                new ServerId("a"), reporting(ServiceRole.STANDBY), new ServerId("b"), reporting(ServiceRole.PRIMARY));
        return file.replace(":81", ":18");
    }

    private static ServerConditions reporting(ServiceRole role) {
        return new ServerConditions(
                ImmutableSortedMap.of("ip", HealthCondition.FIT.withRole(role)),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "b"})
    void aNewRoleCheckThatFailsOnTheOwnerNeedsForce(String failing) {
        String file = withMistypedRoleCheck();
        cluster.failing = Set.of(failing.split(" "));

        assertThatThrownBy(() -> apply(file, false))
                .hasMessageContainingAll(
                        "takes system ip away from b", "tcp 127.0.0.1:18", "Connection refused", "--force");
        assertThat(apply(file, true).warnings()).singleElement().asString().contains("away from b");
    }

    @Test
    @Tag("slow")
    void aRoleCheckThatFailsOnAllButASilentOwnerNeedsForce() {
        String file = withMistypedRoleCheck();
        cluster.failing = Set.of("a");
        cluster.silent = Set.of(new ServerId("b"));

        assertThatThrownBy(() -> apply(file, false)).hasMessageContainingAll("tcp 127.0.0.1:18", "--force");
    }

    @Test
    void anAuthoritativeRoleCheckWaitsUntilEveryServerCanReadIt() {
        String file = withCheck(", 'role': true, 'authoritative': true");
        ServerId withoutSystem = new ServerId("d");
        assertThatThrownBy(() -> apply(file, true)).hasMessageContainingAll("has not heard from d", "authoritative");

        cluster.versions.put(withoutSystem, new AgentVersion(2, "2.0.0"));
        assertThatThrownBy(() -> apply(file, true))
                .hasMessageContainingAll("d is on an older version", "authoritative");

        cluster.versions.put(withoutSystem, new AgentVersion(3, "3.0.0"));
        apply(file, false);
        assertThat(cluster.document.systems().values()).anyMatch(it -> it.hasAuthoritativeRoleCheck());

        // No older agent can have joined since, so a server that is away does not block further changes.
        cluster.versions.remove(withoutSystem);
        apply(file.replace("'role'", "'fall': 9, 'role'"), false);
    }

    @Test
    void aCheckThatIsNoProgramWaitsUntilEveryServerCanReadIt() {
        String file = FILE.replace("'driver'", "'check': {'tcp': '127.0.0.1:81'}, 'driver'");
        ServerId withoutSystem = new ServerId("d");
        cluster.versions.put(withoutSystem, new AgentVersion(2, "2.0.0"));

        assertThatThrownBy(() -> apply(file, true)).hasMessageContainingAll("d is on an older version", "`check`");

        cluster.versions.put(withoutSystem, new AgentVersion(3, "3.0.0"));
        assertThat(apply(file, false).outcome()).isEqualTo(CommandResponse.DONE);
    }

    @Test
    void aUnitWaitsUntilEveryServerCanReadIt() {
        String file = FILE.replace("'alive': 'up', 'down': 'down'", "'unit': 'worker@.service'");
        cluster.versions.put(new ServerId("d"), new AgentVersion(2, "2.0.0"));

        assertThatThrownBy(() -> apply(file, true)).hasMessageContainingAll("d is on an older version", "\"unit\"");
    }

    @Test
    void aFileThatWasNotCopiedIsReportedOnceForAllItsUnits() {
        String file = FILE.replace("'alive': 'up', 'down': 'down'", "'unit': 'worker@.service'")
                .replace("'driver'", "'unit': 'app@.service', 'driver'");
        cluster.versions.put(new ServerId("d"), new AgentVersion(3, "3.0.0"));

        assertThatThrownBy(() -> apply(file, true)).message().containsOnlyOnce("copy the current file there");
    }

    @Test
    void anAddressWithAZoneNeedsAllServersToBeUpgraded() {
        String file = FILE.replace("'10.0.0.50',", "'10.0.0.50', 'fe80::1%lo/64',");
        ServerId withoutSystem = new ServerId("d");
        cluster.versions.put(withoutSystem, new AgentVersion(2, "2.0.0"));

        assertThatThrownBy(() -> apply(file, true)).hasMessageContainingAll("d is on an older version", "fe80::1%lo");
        assertThatThrownBy(() -> cluster.order("'command': 'data add', 'data': ['fe80::1%lo/64']"))
                .hasMessageContaining("d is on an older version");

        cluster.versions.put(withoutSystem, new AgentVersion(3, "3.0.0"));
        assertThat(apply(file, false).outcome()).isEqualTo(CommandResponse.DONE);
    }

    @Test
    void anUnsafeRoleCheckCannotBeAddedButBlocksNoOtherChange() {
        String unsafe = offLoopback(withCheck(", 'role': true"));
        cluster.document = firstDocument(offLoopback(FILE));
        assertThatThrownBy(() -> apply(unsafe, true))
                .hasMessageContainingAll("role check of system ip", "pg_isready", "authoritative");

        cluster.document = firstDocument(unsafe);
        apply(unsafe.replace("'role'", "'fall': 9, 'role'"), false);
        assertThat(cluster.document.configuration().text()).contains("fall");
    }

    private static String offLoopback(String text) {
        return text.replace("'127.0.0.1', 'port': 4", "'10.0.0.4', 'port': 4");
    }

    private static ClusterSpec firstDocument(String text) {
        return DocumentDraft.first(new AgreedSpecReader(new ServerId("a")).read(text.replace('\'', '"')));
    }

    @Test
    void aNewRoleCheckMayFailOnAReplica() {
        String file = withMistypedRoleCheck();
        cluster.failing = Set.of("a");

        assertThat(apply(file, false).warnings()).isEmpty();
    }

    @Test
    void aRoleCheckCanBeTunedWhileItFails() {
        withMistypedRoleCheck();
        cluster.failing = Set.of("a", "b");

        assertThat(apply(withCheck(", 'role': true, 'fall': 9"), false).warnings())
                .isEmpty();
    }

    @Test
    void withoutAnOwnerARoleCheckThatPassesNowhereIsAWarning() {
        String file = withMistypedRoleCheck();
        cluster.conditions = Maps.transformValues(cluster.conditions, it -> reporting(ServiceRole.STANDBY));
        cluster.failing = Set.of("a", "b");

        assertThat(apply(file, false).warnings())
                .singleElement()
                .asString()
                .contains("finds no primary of system ip on a, b");
    }

    @Test
    void theChecksOfASystemThatFollowsALeaderAreNotTried() {
        cluster.failing = Set.of("a", "b");

        assertThat(apply(withCheck("").replace("'driver'", "'follow': '/db', 'driver'"), false)
                        .outcome())
                .isEqualTo(CommandResponse.DONE);
    }

    @Test
    void anEighthServerGetsNoVoteBesideFiveVoters() {
        for (int count = 5; count <= 8; count++) {
            CommandResponse answer = cluster.order(
                    "'command': 'server add', 'server': 's%d', 'address': '127.0.0.1:%d'".formatted(count, count));

            assertThat(answer.message().contains("without a vote")).isEqualTo(count == 8);
        }
        assertThat(cluster.document.configuration().roster().voters()).hasSize(6);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'eth0'       | 'eth0', 'announce': {'per_second': 5}           |
        'eth0'       | 'eth0', 'connections': 'tickle'                 |
        'eth0'       | 'eth0', 'connections': 'keep-nat'               | 10.0.0.50
        'eth0'       | 'eth0', 'scope': 'link'                         | 10.0.0.50
        'port': 2    | 'port': 2, 'config': {'ip': {'scope': 'link'}}  | 10.0.0.50
        'alive': 'up' | 'alive': 'up', 'config': {'announce': true}    | mail
        """)
    void thePreviewNamesWhatCannotChangeInPlace(String old, String replacement, @Nullable String restarted) {
        List<String> warnings = apply(FILE.replace(old, replacement), false).warnings();

        if (restarted == null) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).singleElement().asString().contains("restarts " + restarted, "connections will end");
        }
    }
}
