package flip.agent.unit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitInspectorTest {
    private static final String APP = "app.service";

    /** What systemctl shows of each unit, with | between the lines. */
    private final Map<String, String> shown = new HashMap<>();

    private final UnitInspector inspector = new UnitInspector((units, _) -> Maps.toMap(
            units,
            it -> UnitProperties.parse(
                    (shown.getOrDefault(it, "") + "|LoadState=loaded|Id=" + it).replace('|', '\n'))));

    @ParameterizedTest
    @CsvSource(textBlock = """
            Type=oneshot,                 not a service with a main process
            RemainAfterExit=yes,          not a service with a main process
            ExecStopPost={ path=/bin/x }, ExecStopPost=
            PAMName=login,                PAMName=
            Requires=docker.service,      container
            ExecStart={ path=/usr/bin/docker ; argv[]=docker run x ; ignore_errors=no ; start_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }, container
            """)
    void someUnitsOutliveTheirProcesses(String properties, String reason) throws IOException {
        shown.put(APP, properties);

        assertThat(inspector.whyKillIsNotEnough(APP).orElseThrow()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            LoadState=not-found,        install the unit
            LoadState=masked,           systemctl unmask app.service
            LoadState=bad-setting,      systemctl status app.service
            Id=real.service,            only an alias
            UnitFileState=enabled,      systemctl disable app.service
            WantedBy=multi-user.target, would start at boot
            RefuseManualStop=yes,       RefuseManualStop=
            """)
    void someUnitsCannotBeManaged(String properties, String reason) throws IOException {
        shown.put(APP, properties);

        assertThat(inspector.whyNotManageable(APP).orElseThrow()).contains(reason);
    }

    @Test
    void onlyAMountThatNothingAtBootNeedsBelongsToTheUnit() throws IOException {
        shown.put(
                APP,
                "Requires=-.mount var.mount logs.mount auto.mount by-hand.mount sysinit.target|Wants=helper.service");
        shown.put("helper.service", "Requires=\"a\\\\x2db.mount\"");
        shown.put("a\\x2db.mount", "FragmentPath=/a|RequiredBy=helper.service");
        shown.put("var.mount", "FragmentPath=/a|RequiredBy=app.service local-fs.target");
        shown.put("logs.mount", "FragmentPath=/a|RequiredBy=app.service syslog.service");
        shown.put("syslog.service", "WantedBy=multi-user.target");
        shown.put("auto.mount", "FragmentPath=/a|TriggeredBy=auto.automount");

        assertThat(inspector.ownMounts(APP)).containsExactly("a\\x2db.mount");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            local-fs.target umount.target,     true
            network.target,                    true
            remote-fs.target umount.target,    false
            multi-user.target shutdown.target, false
            """)
    void onlyAUnitThatStartsBeforeTheAgentIsStoppedAfterIt(String before, boolean isEarly) throws IOException {
        shown.put(APP, "Before=" + before);
        shown.put("network.target", "Before=network-online.target");

        assertThat(inspector.isAnyOrderedBeforeAgent(List.of(APP))).isEqualTo(isEarly);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            no,  7, code=exited ; status=1,      true
            no,  7, code=killed ; status=9/KILL, true
            no,  7, code=exited ; status=0,      false
            no,  0, code=(null) ; status=0/0,    false
            yes, 7, code=exited ; status=1,      false
            """)
    void aStopCommandFailsUnlessItsErrorsAreIgnored(String ignores, int pid, String end, boolean fails) {
        UnitProperties unit = UnitProperties.parse(
                "ExecStop={ path=/x ; argv[]=/x ; ignore_errors=%s ; start_time=[n/a] ; pid=%d ; %s }"
                        .formatted(ignores, pid, end));

        assertThat(unit.failedCommand("ExecStop").isPresent()).isEqualTo(fails);
    }
}
