package flip.agent.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.config.value.HttpSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The meaning of keepalived's directives. The expected values are those of keepalived 2.2.7. */
class KeepalivedImportTest {
    private static final String BASE = """
        vrrp_instance web {
            state MASTER
            priority 150
            interface eth0
            virtual_router_id 51
            virtual_ipaddress { 192.0.2.50/24 }
            %s
        }
        """;

    @TempDir
    private Path folder;

    private String typed = "";

    /** The result of an import. The JSON has no quotes, and no blanks between its values. */
    private record Result(int exitCode, String output, String json) {
        /** The notes on which somebody must act. */
        String actions() {
            return output.replaceFirst("(?s)(Good to know|Not needed):.*", "");
        }
    }

    private static String base(String... lines) {
        return BASE.formatted(String.join("\n", lines));
    }

    private static String tracking(String... lines) {
        return "vrrp_script check {\n" + String.join("\n", lines) + "\n}\n" + base("track_script { check }");
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private Result run(String text, String... more) throws IOException {
        Path target = folder.resolve("flip.json");
        Files.deleteIfExists(target);
        List<String> words = new ArrayList<>(List.of(
                "KEEPALIVED",
                write("h1.conf", text),
                "h1=192.0.2.1",
                "h2=192.0.2.2",
                "--arbiter=h3=192.0.2.3",
                "--output=" + target));
        words.addAll(List.of(more));
        StringWriter output = new StringWriter();
        InputStream in = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
        int exitCode = new CommandLine(new ImportCommand(in, () -> !typed.isEmpty()))
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(words.toArray(String[]::new));
        String json = Files.exists(target)
                ? JsonParser.parseString(Files.readString(target)).toString()
                : "";
        return new Result(exitCode, output.toString(), json.replace("\"", ""));
    }

    /** Runs the written script as the agent would, for the imported group. */
    private List<String> notify(String server, String state) throws IOException, InterruptedException {
        return notify(Map.of("FLIP_SERVER", server, "FLIP_STATE", state, "FLIP_CONFIG_notify", "web"));
    }

    /** Runs the written script, and returns its lines: of a command that it starts, only the state. */
    private List<String> notify(Map<String, String> variables) throws IOException, InterruptedException {
        ProcessBuilder script =
                new ProcessBuilder(folder.resolve("scripts/flip_notify.sh").toString());
        script.environment().putAll(variables);
        Process run = script.start();
        List<String> lines = run.errorReader()
                .lines()
                .map(it -> it.replaceFirst(": starting.*", ""))
                .toList();
        assertThat(run.waitFor()).isEqualTo(lines.toString().contains("failed") ? 1 : 0);
        return lines;
    }

    /** Returns a command that runs some code, logs its arguments, and fails. */
    private String logger(String code) throws IOException {
        return "/bin/sh " + write("logger", code + "\necho \"$*\" >>" + write("log", "") + "\nexit 1\n");
    }

    private static void assertOnlyInforms(Result result, String note) {
        assertThat(result.output()).containsSubsequence("Good to know:", note).doesNotContain("To do");
        assertThat(result.exitCode()).isZero();
    }

    private void awaitLog(String... lines) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(Files.readAllLines(folder.resolve("log"))).containsExactlyInAnyOrder(lines));
    }

    @Test
    void aPlainFileChangesNothingAndLeavesTheInterfaceToEachServer() throws IOException {
        Result result = run(base("track_interface { eth0 }"));

        assertThat(result.exitCode()).isZero();
        assertThat(result.json())
                .contains("config:{interface:eth0},data:[{prefer:[h1,h2],group:[192.0.2.50/24]}]")
                .containsOnlyOnce("eth0");
    }

    /** Returns an instance on the interface of the same name. */
    private static String vlan(String name, String... addresses) {
        return "vrrp_instance %1$s {\nstate MASTER\npriority 150\ninterface %1$s\nvirtual_ipaddress {\n%2$s\n}\n}\n"
                .formatted(name, String.join("\n", addresses));
    }

    private static String synchronize(String instances) {
        return "vrrp_sync_group all {\ngroup {\neth1\neth2\n}\n}\n" + instances;
    }

    @Test
    void aLinkLocalAddressOnSeveralInterfacesGetsTheirNames() throws IOException {
        Result result = run(synchronize(vlan("eth1", "fe80::1/64", "fe80::7/64") + vlan("eth2", "FE80::1/64")));

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.json()).contains("group:[fe80::1%eth1/64,fe80::7/64,FE80::1%eth2/64]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.50/24", "169.254.0.1/16", "2001:db8::50/64"})
    void anyOtherAddressOnTwoInterfacesNeedsADecision(String address) throws IOException {
        Result result = run(synchronize(vlan("eth1", address) + vlan("eth2", address)));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.actions()).contains("is on eth1 already");
        assertThat(result.json()).contains("config:{interface:eth1}", "group:[" + address + "]");
    }

    @Test
    void aLinkLocalAddressTwiceOnOneInterfaceNeedsADecision() throws IOException {
        assertThat(run(vlan("eth1", "fe80::1/64", "fe80::1/64")).actions()).contains("is on eth1 already");
    }

    @Test
    void instancesWithTheSameLinkLocalAddressAreMatchedByTheirInterface() throws IOException {
        String first = vlan("eth1", "fe80::1/64");
        String second = vlan("eth2", "fe80::1/64");

        Result result = run(first + second, write("h2.conf", (second + first).replace("150", "100")));

        assertThat(result.json()).containsOnlyOnce("interface:eth1").containsOnlyOnce("interface:eth2");
    }

    @Test
    void aPlainFileGetsTheHttpPortAndNoNotes() throws IOException {
        Result result = run(tracking("script /bin/true", "user root"), "--priority=h2=100");

        assertThat(result.json()).contains("admin:{http:{ip:127.0.0.1,port:%d}}".formatted(HttpSettings.DEFAULT_PORT));
        assertThat(result.output().lines().filter(it -> !it.isEmpty())).hasSize(2);
    }

    @Test
    void equalPrioritiesLeaveTheAddressWhereItIs() throws IOException {
        for (String weight : List.of("weight 0", "weight -20")) {
            Result result = run(tracking("script /bin/true", weight), "--priority=h2=150");

            assertThat(result.json()).contains("failback:manual");
            assertThat(result.output()).doesNotContain("same priority", "penalty");
            assertThat(result.exitCode()).isZero();
        }
    }

    @Test
    void aFileWithLinesForEachHostNeedsNoGuess() throws IOException {
        assertThat(run(base("@h2 state BACKUP")).json()).contains("prefer:[h1,h2]", "failback:manual");
    }

    @Test
    void aThirdRouterWithAHigherPriorityStillPreempts() throws IOException {
        Result result = run(base(), "h4=192.0.2.4", "--priority=h2=100", "--priority=h4=100");

        assertThat(result.json()).contains("prefer:[h1,h2,h4]").doesNotContain("failback");
        assertOnlyInforms(result, "h2 and h4 have the same priority");
    }

    @ParameterizedTest
    @CsvSource({"advert_int 1, profile:vm", "advert_int 2, 'gossip_interval:1000,ping_timeout:6000'"})
    void theTimingsFollowTheAdvertInterval(String line, String json) throws IOException {
        assertThat(run(base(line), "--priority=h2=101").json()).contains(json).doesNotContain("guard");
    }

    @ParameterizedTest
    @CsvSource({
        "priority 150(main), 'prefer:[h2,h1]', counts as 100",
        "priority 150;, 'prefer:[h2,h1]', counts as 100",
        "priority 256, 'prefer:[h2,h1]', counts as 100",
        "advert_int 2s, 'profile:vm,', counts as 1"
    })
    void aValueThatKeepalivedIgnoresGetsItsDefault(String line, String json, String note) throws IOException {
        Result result = run(base(line), "--priority=h2=101");

        assertThat(result.json()).contains(json);
        assertThat(result.output()).contains(note);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /usr/bin/pgrep -x web        | process:web
        killall -0 web               | process:web
        pidof java                   | process:java
        pidof web                    | command:[/usr/bin/env,pidof,web]
        pgrep web                    | command:[/usr/bin/env,pgrep,web]
        pgrep -x php7.4              | command:[/usr/bin/env,pgrep,-x,php7.4]
        killall -0 kube-controller-m | command:[/usr/bin/env,killall,-0,kube-controller-m]
        """)
    void aSearchIsBuiltInOnlyIfThatFindsTheSameProcesses(String command, String json) throws IOException {
        assertThat(run(tracking("script '" + command + "'")).json()).contains("health:[{" + json + ",");
    }

    @Test
    void aSearchThatWouldFindFlipNeedsAction() throws IOException {
        String script = write("check", "[ $(ps -C java --no-header | wc -l) -gt 0 ]");

        assertThat(run(tracking("script " + script)).actions()).contains("it would also find flip");
    }

    @ParameterizedTest
    @CsvSource({
        "198.51.100.0/25, 198.51.100.50/24",
        "198.51.0.0/16 dev eth0, 198.51.100.50/24",
        "default via 198.51.100.1, 198.51.100.50/24",
        "198.51.100.0/25 via 192.0.2.1, 192.0.2.50/24",
        "203.0.113.0/24, 192.0.2.50/24"
    })
    void theSourceOfARouteIsTheAddressInItsSubnet(String route, String source) throws IOException {
        Result result = run(base("virtual_ipaddress { 198.51.100.50/24 }", "virtual_routes { " + route + " }"));

        assertThat(result.json()).contains("{id:" + source + ",config:{routes:" + route + "}");
    }

    @Test
    void rulesGetThePrioritiesThatKeepalivedGivesThem() throws IOException {
        Result result = run(base("virtual_rules {", "table 7", "table 8 pref 9", "to 10.0.0.0/8 table 9", "}"));

        assertThat(result.json()).contains("table 7 priority 16384,", "table 8 priority 9,", "table 9 priority 16383}");
    }

    /**
     * Runs the commands of the written checks as the agent of a server would, and returns the keys of those that fail.
     */
    private List<JsonObject> failingOn(String server) throws IOException, InterruptedException {
        JsonObject system = JsonParser.parseString(Files.readString(folder.resolve("flip.json")))
                .getAsJsonObject()
                .getAsJsonObject("cluster")
                .getAsJsonObject("system")
                .getAsJsonObject("web");
        List<JsonObject> failing = new ArrayList<>();
        for (JsonElement check : system.getAsJsonArray("health")) {
            ProcessBuilder command =
                    new ProcessBuilder(check.getAsJsonObject().getAsJsonArray("command").asList().stream()
                            .map(JsonElement::getAsString)
                            .toList());
            command.environment().put("FLIP_SERVER", server);
            if (command.start().waitFor() != 0) {
                failing.add(check.getAsJsonObject());
            }
        }
        return failing;
    }

    @Test
    void aRouterWithAnotherWeightTestsItsOwnService() throws IOException, InterruptedException {
        String script = "script '" + logger("") + " %s'";
        String second = tracking(script.formatted("192.0.2.2"), "weight -70").replace("priority 150", "priority 100");

        run(tracking(script.formatted("192.0.2.1"), "weight -60"), write("h2.conf", second));

        assertThat(failingOn("h2")).map(it -> it.get("penalty").getAsInt()).containsExactly(70);
        awaitLog("192.0.2.2");
        assertThat(failingOn("h1")).map(it -> it.get("penalty").getAsInt()).containsExactly(60);
        awaitLog("192.0.2.2", "192.0.2.1");
    }

    @Test
    void aCheckThatOnlyOneRouterHasPassesOnTheOther() throws IOException, InterruptedException {
        Result result = run(base(), write("h2.conf", base("priority 100", "track_interface { nosuch0 }")));

        assertThat(result.exitCode()).isZero();
        assertThat(failingOn("h1")).isEmpty();
        assertThat(failingOn("h2")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "track_interface { nosuch0 weight 0 reverse }, 0",
        "track_interface { lo weight 0 reverse }, 1",
        "track_process { many }, 1"
    })
    void whatNoBuiltInCheckCanSayBecomesACommand(String line, int failures) throws IOException, InterruptedException {
        Result result = run("vrrp_track_process many { process java\n quorum 9999 }\n" + base(line));

        assertThat(result.exitCode()).isZero();
        assertThat(failingOn("h1")).hasSize(failures);
    }

    @ParameterizedTest
    @CsvSource({"org.apache.catalina.startup.Bootstrap, 0", "flip.agent.helper.HelperMain, 1"})
    void aCommandThatLooksForJavaDoesNotFindFlip(String other, int exitCode) throws IOException, InterruptedException {
        List<String> command = new Trackers.Check(Map.of("process", "java"), List.of(), 0)
                .asCommand()
                .command();
        String pgrep = write("pgrep", "#!/bin/sh\necho 1 java -Dflip.home=/usr -jar flip.jar\necho 2 java " + other);
        assertThat(Path.of(pgrep).toFile().setExecutable(true)).isTrue();
        ProcessBuilder search = new ProcessBuilder(command);
        search.environment().put("PATH", folder + ":/usr/bin:/bin");

        assertThat(search.start().waitFor()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        brand_new 1                                  | brand_new
        advert_int 1 surplus                         | "surplus" is left out
        virtual_ipaddress { 192.0.2.51 no_track }    | "no_track" is left out
        interface eth0 { nested }                    | nested
        virtual_routes { blackhole 203.0.113.0/24 }  | cannot express this
        include missing/*.conf                       | matches no file
        dont_track_primary                           | that has no carrier
        """)
    void whatIsLeftOutComesFirstAndSetsTheExitCode(String line, String note) throws IOException {
        Result result = run(base("authentication { auth_pass it's-secret }", line));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.json()).contains("192.0.2.50/24");
        assertThat(result.actions())
                .containsSubsequence("To do before you start flip:", note)
                .doesNotContain("authentication");
        assertThat(result.output()).contains("authentication").doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        use_vmac                                               | mac:00:00:5e:00:01:33
        use_vmac v0 02:00:00:00:07                             | mac:02:00:00:00:07:33
        garp_master_refresh 60                                 | announce:{refresh:60000}
        virtual_routes { 203.0.113.0/25 via 198.51.100.254 }   | routes:203.0.113.0/25 via 198.51.100.254}
        virtual_routes { src 192.0.2.50 to 10.0.0.0/8 dev e1 } | routes:10.0.0.0/8 dev e1}
        virtual_rules { from all lookup 7 pref 9 }             | rules:from 0.0.0.0/0 table 7 priority 9}
        track_process { proxy }                                | process:haproxy,interval:500,rise:3,fall:3}
        """)
    void aDirectiveIsTranslated(String line, String json) throws IOException {
        assertThat(run("vrrp_track_process proxy { process haproxy\n delay 1 }\n" + base(line))
                        .json())
                .contains(json);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        '/opt/check web'                 | /opt/check,web
        "/opt/check c?a=1&b=2"           | /opt/check,c?a=1&b=2
        "/opt/check 'a b' \\"c d\\" #!"  | /opt/check,a b,c d,#!
        "/opt/check \\x41\\102 ${HOME}"  | /opt/check,AB,${HOME}
        /opt/check ignored ! it's so     | /usr/bin/env,/opt/check
        "curl -f localhost"              | /usr/bin/env,curl,-f,localhost
        """)
    void aCheckGetsTheWordsThatKeepalivedPasses(String written, String words) throws IOException {
        Result result = run(tracking("script " + written));

        assertThat(result.json()).contains("command:[" + words + "]", "when_all_fail:release");
        assertThat(result.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            virtual_routes { 203.0.113.0/24 via 192.0.2.254 } | now come from 192.0.2.50
            virtual_ipaddress { 192.0.2.51 label web }        | its label is left out
            garp_master_refresh 60s                           | is read as 60
            }                                                 | an extra }
            """)
    void aNoteThatIsOnlyGoodToKnowLeavesTheExitCode(String line, String note) throws IOException {
        assertOnlyInforms(run(base(line)), note);
    }

    @ParameterizedTest
    @CsvSource({"MASTER, MASTER, 'h1,h2'", "BACKUP, MASTER, 'h1,h2'", "BACKUP, BACKUP, 'h2,h1'"})
    void theStateOfEachInstanceOfASyncGroupCounts(String first, String second, String order) throws IOException {
        String web = base("priority 100", "state " + first);
        String db = base("priority 100", "state " + second).replace("web", "db").replace(".50", ".51");

        Result result = run("vrrp_sync_group both { group { web db } }\n" + web + db);

        assertThat(result.output()).doesNotContain("left out");
        assertThat(result.json()).contains("prefer:[" + order + "]");
        // Without a master, the order is a mere guess.
        assertThat(result.exitCode()).isEqualTo(second.equals("MASTER") ? 0 : 2);
    }

    /** This test and the next have every global setting of keepalived 2.3.3 that the import does not translate. */
    @Test
    void theGlobalSettingsThatFlipDoesNotNeedLeaveTheFileReady() throws IOException {
        String outside = """
                child_wait_time instance linkbeat_use_polling namespace_with_ipsets net_namespace_ipvs use_pid_dir
                """;
        String inside = """
                bfd_cpu_affinity bfd_no_swap bfd_priority bfd_process_name bfd_rlimit_rtime bfd_rlimit_rttime
                bfd_rt_priority checker_cpu_affinity checker_log_all_failures checker_no_swap checker_priority
                checker_process_name checker_rlimit_rtime checker_rlimit_rttime checker_rt_priority config_save_dir
                data_use_instance dbus_no_interface_name dbus_service_name default_interface disable_local_igmp
                dynamic_interfaces enable_script_security fifo_write_vrrp_states_on_reload include_check
                iproute_etc_dir iproute_usr_dir json_dump_file json_file_location json_version log_unknown_vrids
                lvs_flush lvs_flush_on_stop lvs_flush_onstop lvs_netlink_cmd_rcv_bufs lvs_netlink_cmd_rcv_bufs_force
                lvs_netlink_monitor_rcv_bufs lvs_netlink_monitor_rcv_bufs_force lvs_process_name max_auto_priority
                min_auto_priority_delay nftables nftables_counters nftables_ifindex nftables_ipvs
                nftables_ipvs_priority nftables_ipvs_start_fwmark nftables_priority no_checker_emails no_email_faults
                process_monitor_rcv_bufs process_monitor_rcv_bufs_force process_name process_names random_seed
                reload_check_config reload_file reload_repeat reload_time_file router_id rs_init_notifies
                shutdown_script_timeout smtp_alert_checker smtp_connect_timeout smtp_helo_name
                snmp_rs_stats_update_interval snmp_socket snmp_vs_stats_update_interval startup_script_timeout
                state_dump_file state_file_location stats_dump_file stats_file_location tmp_config_directory umask
                use_symlink_paths v3_checksum_as_v2 vmac_addr_prefix vmac_prefix vrrp_check_unicast_src
                vrrp_cpu_affinity vrrp_down_timer_adverts vrrp_garp_extra_if vrrp_garp_lower_prio_delay
                vrrp_garp_lower_prio_repeat vrrp_garp_master_delay vrrp_garp_master_refresh_repeat
                vrrp_garp_master_repeat vrrp_higher_prio_send_advert vrrp_ipsets vrrp_iptables
                vrrp_lower_prio_no_advert vrrp_mcast_group4 vrrp_mcast_group6 vrrp_min_garp vrrp_netlink_cmd_rcv_bufs
                vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs vrrp_netlink_monitor_rcv_bufs_force
                vrrp_no_swap vrrp_notify_priority_changes vrrp_owner_ignore_adverts vrrp_priority vrrp_process_name
                vrrp_rlimit_rtime vrrp_rlimit_rttime vrrp_rt_priority vrrp_rx_bufs_multiplier vrrp_rx_bufs_policy
                vrrp_skip_check_adv_addr vrrp_startup_delay vrrp_strict vrrp_version vrrp_vmac_garp_intvl
                """;

        Result result = run((outside + "global_defs{ " + inside + "} ").replace(' ', '\n') + base());

        assertThat(result.exitCode()).as(result.actions()).isZero();
        assertThat(result.output()).contains((outside + inside).strip().split("\\s+", -1));
    }

    @Test
    void theGlobalSettingsWhoseWorkWouldStopNeedAction() throws IOException {
        String inside = """
                enable_dbus enable_snmp_checker enable_snmp_keepalived enable_snmp_rfc enable_snmp_rfcv2
                enable_snmp_rfcv3 enable_snmp_vrrp enable_traps lvs_notify_fifo lvs_notify_fifo_script
                lvs_sync_daemon lvs_timeouts notify_fifo notify_fifo_script shutdown_script startup_script
                vrrp_notify_fifo vrrp_notify_fifo_script
                """;

        Result result = run(("net_namespace global_defs{ " + inside + "} ").replace(' ', '\n') + base());

        for (String name : ("net_namespace " + inside).strip().split("\\s+", -1)) {
            assertThat(result.actions()).contains(" " + name + " (");
        }
        assertThat(result.actions()).doesNotContain("look for an equivalent");
    }

    @Test
    void theInterfaceOfAVirtualMacIsKnownByItsPrefix() throws IOException {
        Result result = run("global_defs { vmac_prefix gw }\n" + base("use_vmac"));

        assertThat(result.output()).containsPattern("replace\\s+gw\\.51");
    }

    @Test
    void theWordsAfterANotifyScriptAreNotRepeatedBecauseTheyMayBeAPassword() throws IOException {
        Result result = run(base("notify_master /opt/promote hunter2 hunter3"));

        assertThat(result.output()).contains("put the whole command in quotes").doesNotContain("hunter");
    }

    @Test
    void aScriptKeepsItsUser() throws IOException {
        String global = "global_defs { script_user nobody }\n";

        assertThat(run(global + tracking("script /bin/true")).json()).contains("user:nobody,");
        assertThat(run(global + tracking("script /bin/true", "user daemon adm")).json())
                .contains("user:daemon:adm,");
        run(global + base("notify_master /opt/promote"));
        assertThat(folder.resolve("scripts/flip_notify.sh")).content().contains("start_as nobody /opt/promote");
    }

    @ParameterizedTest
    @CsvSource({
        "pidof nginx || systemctl stop keepalived, 2",
        "/etc/init.d/keepalived stop, 2",
        "killall keepalived, 2",
        "'UNIT=keepalived\nsystemctl stop \"${UNIT}\"', 2",
        "'FILE=/run/keepalived.pid\nPID=$(cat $FILE)\nkill $PID', 2",
        "'END=\"systemctl stop\"\n$END keepalived', 2",
        "'for each in nginx keepalived\ndo service $each stop; done', 2",
        "'TAG=keepalived\nlogger -t $TAG checking\npidof nginx', 0",
        "' # pkill keepalived', 0",
        "/etc/keepalived/nginx.sh stop, 0"
    })
    void aCheckThatStopsKeepalivedNeedsAction(String script, int exitCode) throws IOException {
        assertThat(run(tracking("script " + write("check", script))).exitCode()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "killall -0 keepalived",
                "/usr/bin/killall  -q -s 0 keepalived",
                "pgrep -x keepalived",
                "pgrep -f /usr/sbin/keepalived",
                "pkill -0 keepalived",
                "/bin/pidof keepalived",
                "systemctl is-active --quiet keepalived.service"
            })
    void aCheckThatOnlyLooksForKeepalivedIsLeftOut(String command) throws IOException {
        Result result = run(tracking("script '" + command + "'", "interval 2", "weight 2"), "--priority=h2=100");

        assertThat(result.json()).contains("group:[192.0.2.50/24]").doesNotContain("health");
        assertOnlyInforms(result, "it only tests whether keepalived runs");
    }

    @Test
    void aTrackedProcessThatIsKeepalivedIsLeftOut() throws IOException {
        Result result = run("vrrp_track_process self { process /usr/sbin/keepalived\n delay 1 }\n"
                + base("track_process { self }"));

        assertThat(result.json()).contains("192.0.2.50/24").doesNotContain("health");
        assertOnlyInforms(result, "it only tests whether keepalived runs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pgrep -x keepalived-web", "pidof haproxy keepalived", "/etc/keepalived/pidof.sh"})
    void aCheckThatLooksForMoreThanKeepalivedStays(String command) throws IOException {
        assertThat(run(tracking("script '" + command + "'")).json()).contains("health");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        script /opt/check            |                            | {id:192.0.2.50/24,config:{source:true}}
        script 'killall -0 haproxy'  | notify_master /opt/promote | {id:192.0.2.50/24,config:{source:true}}
        script 'killall -0 haproxy'  |                            | 192.0.2.50/24
        """)
    void anIpv4AddressKeepsItsPrefixIfAScriptMayLookForIt(String check, String notify, String entry)
            throws IOException {
        String other = base("virtual_ipaddress {", "192.0.2.51", "192.0.2.52/32", "2001:db8::50/64", "}");
        String withScripts = tracking(check)
                .replace("192.0.2.50/24", "192.0.2.60/32")
                .replace("state MASTER", "state MASTER\n" + Strings.nullToEmpty(notify));

        assertThat(run(other.replace("web", "other") + withScripts).json())
                .contains("group:[" + entry + ",192.0.2.51,192.0.2.52/32,2001:db8::50/64]");
    }

    @Test
    void aCheckThatStopsItsArgumentNeedsAction() throws IOException {
        String script = write("check", "pidof nginx || systemctl stop $1");

        assertThat(run(tracking("script '" + script + " keepalived'")).actions())
                .contains("stop or query keepalived");
    }

    @Test
    void aReversedScriptCostsWhileItSucceeds() throws IOException {
        Result result = run(tracking("script /bin/true", "fall 4", "weight -80 reverse"), "--priority=h2=100");

        assertThat(result.json()).contains("[/bin/sh,-c,! ", "rise:4,fall:4,penalty:80");
        assertThat(result.output()).doesNotContain("unlike keepalived");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void aWeightBelowTheGapOfThePrioritiesGetsANote() throws IOException {
        String file = tracking("script /bin/true", "weight 2");

        assertThat(run(file, "--priority=h2=149").output()).doesNotContain("unlike keepalived");
        assertOnlyInforms(run(file, "--priority=h2=100"), "flip chooses h2, unlike keepalived");
    }

    @Test
    void thePriorityOfAPeerIsGuessedOrGivenOrAsked() throws IOException {
        String file = base("state BACKUP", "nopreempt");

        Result guessed = run(file);
        assertThat(guessed.json()).contains("prefer:[h1,h2]", "failback:manual");
        assertThat(guessed.output()).containsSubsequence("To do", "--priority h2:web=NUMBER");
        assertThat(guessed.exitCode()).isEqualTo(2);
        assertThat(run(file, "--priority=h2:web=200").json()).contains("prefer:[h2,h1]");
        assertThat(run(file, "--priority=h9=200").exitCode()).isOne();

        typed = "999\n200\n";
        Result asked = run(file);
        assertThat(asked.output()).contains("What is the priority of h2?").doesNotContain("is a guess");
        assertThat(asked.json()).contains("prefer:[h2,h1]");
        assertThat(asked.exitCode()).isZero();
    }

    @Test
    void eachRouterKeepsItsPriorityInterfaceAndCommands() throws IOException {
        String second = tracking("script '/opt/check two'")
                .replace("150", "200")
                .replace("eth0", "ens3")
                .replace("web", "www");

        Result result = run(tracking("script '/opt/check one'"), write("h2.conf", second));

        assertThat(result.exitCode()).isZero();
        assertThat(result.json())
                .contains(
                        "prefer:[h2,h1]",
                        "config:{www:{interface:eth0}}",
                        "h2) exec /opt/check two;; *) exec /opt/check one;;");
    }

    @Test
    void otherAddressesOnAnotherRouterNeedAction() throws IOException {
        String second = base("priority 100", "virtual_ipaddress { 192.0.2.51 }");

        assertThat(run(base(), write("h2.conf", second)).actions())
                .contains("h2 has different addresses", "192.0.2.51");
    }

    @Test
    void aSyncGroupMayHaveTheNameOfAnotherInstance() throws IOException {
        String group = "vrrp_sync_group web { group { db } }\n"
                + base().replace("web", "db").replace(".50", ".51");

        assertThat(run(base() + group).json()).contains("[web,web-2]", "192.0.2.50/24", "192.0.2.51/24");
    }

    @Test
    void aVirtualMacIsUsedOnce() throws IOException {
        String first = base("use_vmac");

        Result result = run(first + first.replace("eth0", "eth1").replace(".50", ".51"));

        assertThat(result.json()).containsOnlyOnce("mac:");
        assertThat(result.actions()).contains("use_vmac is left out");
    }

    @Test
    void theInterfaceOfTheInstanceIsWatchedToo() throws IOException {
        assertThat(run(base("interface eth1").replace("/24", "/24 dev eth0")).json())
                .contains("config:{interface:eth0}", "health:[{interface:eth1,");
    }

    @Test
    void includesConditionsAndVariablesAreExpanded() throws IOException {
        write("web.inc", base("$LINES", "@^h1 priority ${HIGH}0"));

        Result result = run("$HIGH=20\n$LINES= \\\n state BACKUP \\\n preempt_delay $HIGH\ninclude *.inc\n");

        assertThat(result.exitCode()).isZero();
        assertThat(result.json()).contains("prefer:[h2,h1]", "failback:20000 ms");
    }

    @ParameterizedTest
    @CsvSource({
        "include h1.conf, expands endlessly",
        "'$A=$A $A $A\n$A', expands endlessly",
        "include gone.conf, matches no file",
        "@main priority 1, main=10.0.0.1",
        "~SEQ(A) x, not expanded",
        "script \"a, lacks a closing"
    })
    void aRefusalNamesItsCause(String text, String cause) throws IOException {
        Result result = run(text);

        assertThat(result.output()).contains(cause);
        assertThat(result.exitCode()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        %s                       | a {                | 200000 | at most 50,000 words
        %s                       | a b c d            | 13000  | at most 50,000 words
        %s                       | a {                | 32     | at most 32 levels
        virtual_ipaddress { %s } | 192.0.2.7          | 120000 | at most 50,000 words
        virtual_ipaddress { %s } | 192.0.2.7          | 5000   | at most 5,000 addresses
        virtual_rules { %s }     | table 7            | 1001   | at most 1,000 routes and rules
        track_interface { %s }   | eth1               | 101    | at most 100 tracked scripts
        } %s                     | vrrp_instance a {} | 1000   | at most 1,000 instances
        """)
    void aFileBeyondALimitIsRefused(String block, String line, int times, String limit) throws IOException {
        Result result = run(base(block.formatted((line + "\n").repeat(times))));

        assertThat(result.output()).contains(limit);
        assertThat(result.exitCode()).isOne();
    }

    @Test
    void aLineBeyondTheLimitIsRefusedUnlessItIsAComment() throws IOException {
        assertThat(run(base("a ".repeat(2049))).output()).contains("h1.conf:7", "at most 4,096 characters in a line");
        assertThat(run(base("# ".repeat(2049))).exitCode()).isZero();
    }

    @Test
    void manyRoutesBesideManyAddressesAreRefused() throws IOException {
        String addresses = "virtual_ipaddress {\n" + "192.0.2.7\n".repeat(1000) + "}";
        String routes = "virtual_routes {\n" + "10.0.0.0/8\n".repeat(1000) + "}";

        assertThat(run(base(addresses, routes)).output()).contains("at most 1,000,000 combinations");
    }

    @Test
    void aFileAtTheLimitsIsImported() throws IOException {
        String addresses = IntStream.range(1, 5000)
                .mapToObj(it -> "10.0.%d.%d\n".formatted(it / 200, 1 + it % 200))
                .collect(Collectors.joining());

        Result result = run(
                base("virtual_ipaddress {", addresses, "}", "a {".repeat(31), "}".repeat(31)) + "\n".repeat(100_000));

        assertThat(result.json()).contains("192.0.2.50/24,10.0.0.2,", "10.0.24.200]");
    }

    @Test
    void anInstanceMayHaveOnlyNotifyScripts() throws IOException {
        Result result = run(base("notify_master /opt/promote").replaceFirst("virtual_ipaddress.*", ""));

        assertThat(result.json())
                .contains("no_quorum_policy:stop,alive:/bin/true,down:/bin/true,notify:flip_notify")
                .doesNotContain("driver", "/opt/promote");
    }

    @Test
    void anExistingScriptIsKeptAndNothingIsWritten() throws IOException {
        run(base("notify /opt/old"));

        Result result = run(base("notify /opt/new"));

        assertThat(result.output()).contains("flip_notify.sh already exists");
        assertThat(result.json()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"owner, master", "standby, backup", "unfit, fault", "stopped, stop"})
    void eachStateRunsItsNotifyScriptsWhichMayFail(String own, String state) throws IOException, InterruptedException {
        String logger = logger("");
        Result result = run(
                base(
                        "virtual_ipaddress { 192.0.2.51 }",
                        "notify_%s '%s $(id)'".formatted(state, logger),
                        "notify '" + logger + " any'"),
                "--priority=h2=90");

        notify("h1", own);

        assertThat(result.json()).containsOnlyOnce("notify:web");
        awaitLog("$(id)", "any INSTANCE web " + Ascii.toUpperCase(state) + " 150");
    }

    @Test
    void anAddressOutsideOfTheImportedGroupRunsNoNotifyScript() throws IOException, InterruptedException {
        assertThat(run(base("notify /bin/true")).json()).contains("data:[{config:{notify:web},");

        assertThat(notify("h1", "owner")).containsExactly("MASTER");
        assertThat(notify(Map.of("FLIP_SERVER", "h1", "FLIP_STATE", "owner"))).isEmpty();
    }

    @Test
    void aNotifyScriptHasTheUsualPriority() throws IOException, InterruptedException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root raises a priority");
        run(base("notify_master '" + logger("set -- $(nice) $(cat /proc/self/oom_score_adj)") + "'"));
        String script = folder.resolve("scripts/flip_notify.sh").toString();
        ProcessBuilder hook = new ProcessBuilder("nice", "-n", "-10", "choom", "-n", "100", script);
        hook.environment().putAll(Map.of("FLIP_SERVER", "h1", "FLIP_STATE", "owner", "FLIP_CONFIG_notify", "web"));

        hook.start().waitFor();

        awaitLog("0 0");
    }

    @Test
    void aMissingNotifyScriptFailsTheHook() throws IOException, InterruptedException {
        run(base("notify_master /no/such/promote"));

        assertThat(notify("h1", "owner")).containsExactly("MASTER", "/no/such/promote failed with exit code 127");
    }

    @Test
    void theNextStateWaitsForANotifyScript() throws IOException, InterruptedException {
        run(base("notify '" + logger("[ $3 != FAULT ] || sleep 0.5") + "'"));

        notify("h1", "unfit");
        notify("h1", "standby");

        assertThat(Files.readAllLines(folder.resolve("log")))
                .containsExactly("INSTANCE web FAULT 150", "INSTANCE web BACKUP 150");
    }

    @ParameterizedTest
    @CsvSource({
        "pidof nginx || /usr/sbin/nginx, 2",
        "if ! pidof haproxy; then haproxy -f /etc/h.cfg; fi, 2",
        "/opt/app restart, 2",
        "/opt/app >/dev/null 2>&1 &, 2",
        "setsid -f sh -c \"echo up; exec app\", 2",
        "sudo /bin/systemctl restart app, 0",
        "pidof nginx || systemctl start nginx, 0",
        "nginx -t 2>&1 # no start, 0"
    })
    void aCheckThatStartsAServiceNeedsAction(String script, int exitCode) throws IOException {
        Result result = run(tracking("script " + write("check", script)));

        assertThat(result.output().contains("kills what a check leaves running"))
                .isEqualTo(exitCode != 0);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource({
        "/bin/bash -c %s, query keepalived",
        "sudo -u app /bin/sh -e %s, query keepalived",
        "sh -c '/bin/true&&%s', query keepalived",
        "/bin/ps -ef|grep nginx, need a shell",
        "/bin/true>/dev/null, need a shell"
    })
    void neitherAWrapperNorAMissingBlankHidesAProblem(String command, String note) throws IOException {
        String script = command.replace("%s", write("check", "killall keepalived"));

        assertThat(run(tracking("script \"" + script + "\"")).actions()).contains(note);
    }

    @ParameterizedTest
    @CsvSource({
        "track_script, vrrp_script c { script /bin/false }",
        "track_process, vrrp_track_process c { process nginx }"
    })
    void aTrackerBelowItsInstanceIsLeftOut(String kind, String definition) throws IOException {
        Result result = run(base(kind + " { c }") + definition);

        assertThat(result.json()).contains("192.0.2.50").doesNotContain("health");
        assertOnlyInforms(result, "defined further down");
    }

    @ParameterizedTest
    @CsvSource({
        "'check }', check, its closing } is missing, health",
        "'check }', 'check } }', an extra }, health",
        "rise 3, interval 2s, :3): \"2s\" is read as 2, interval:2000",
        "rise 3, rise 4;, is read as 4, rise:4",
        "rise 3, rise 0, :3): it counts as 1, rise:1",
        "/24, /255.255.255.0, no valid prefix, 192.0.2.50/32"
    })
    void aMistakeThatKeepalivedToleratesGetsANote(String right, String wrong, String note, String json)
            throws IOException {
        Result result = run(tracking("script /bin/true", "rise 3").replace(right, wrong));

        assertThat(result.output()).contains(note);
        assertThat(result.json()).contains(json);
    }

    @Test
    void eachRouterChecksItsOwnInterface() throws IOException {
        String first = base("notify_master /opt/promote").replaceFirst("virtual_ipaddress.*", "");

        Result result =
                run(first, write("h2.conf", first.replace("eth0", "ens3").replace("150", "100")));

        assertThat(result.exitCode()).isZero();
        assertThat(result.json())
                .containsSubsequence("h2)", "/ens3/carrier", "*)", "/eth0/carrier")
                .doesNotContain("interface:");
    }

    @Test
    void aSlowNotifyScriptOutlivesItsHook() throws IOException, InterruptedException {
        Path gate = Path.of(write("gate", ""));
        run(base("notify_master '" + logger("while [ -e " + gate + " ]; do sleep 0.1; done") + " done'"));

        notify("h2", "owner");
        Files.delete(gate);

        awaitLog("done");
    }

    @ParameterizedTest
    @CsvSource({"2, 2, fall:2", "1, 2, fall:4", "5, 2, fall:1", "2, 0, fall:1"})
    void aCheckWithAWeightWaitsForThreeAdvertsAsTheBackupDoes(int interval, int weight, String fall)
            throws IOException {
        Result result =
                run(tracking("script /bin/true", "interval " + interval, "weight " + weight), "--priority=h2=149");

        assertThat(result.json()).contains(fall);
    }
}
