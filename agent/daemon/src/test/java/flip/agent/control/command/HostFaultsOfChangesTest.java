package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which faults of a host keep a change from being applied. */
class HostFaultsOfChangesTest {
    private static final String JOB = "'run': 'worker'";

    private final InstantCluster cluster;

    HostFaultsOfChangesTest(@TempDir Path folder) {
        cluster = new InstantCluster(folder);
        cluster.hasPrograms = true;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'run': ['/bin/sh', '/no/worker']                                           | no script /no/worker
            'run': 'worker', 'health': [{'command': '/usr/bin/env /no/check'}]         | no script /no/check
            'run': 'worker', 'check': {'http': 'https://localhost/', 'ca_file': '/no/ca'} | has no file /no/ca
            """)
    void aFaultIsRefusedOnlyWhileItIsNew(String settings, String reason) {
        assertThat(refusal(JOB, settings).orElseThrow()).contains("is refused by a", reason);
        assertThat(refusal(settings, settings + ", 'retries': 5")).isEmpty();
    }

    @Test
    void anOldFaultDoesNotExcuseANewOne() {
        String old = "'run': ['/bin/sh', '/no/worker']";

        assertThat(refusal(old, old + ", 'check': ['/bin/sh', '/no/check']").orElseThrow())
                .contains("/no/check")
                .doesNotContain("/no/worker");
    }

    @Test
    void aJobMayBeOnADiskThatAliveMounts() {
        assertThat(refusal(JOB, "'alive': 'mount', 'down': 'unmount', 'run': ['/bin/sh', '/no/worker']"))
                .isEmpty();
    }

    /** The trial of new checks judges these, and {@code --force} overrides it. */
    @ParameterizedTest
    @ValueSource(strings = {"'interface': 'nosuch0'", "'plugin': 'nosuch'"})
    void aHealthCheckMayFailForNow(String check) {
        assertThat(refusal(JOB, JOB + ", 'health': [{" + check + "}]")).isEmpty();
    }

    private Optional<String> refusal(String before, String next) {
        return cluster.host.whyNotOffered(withSystem(before), withSystem(next));
    }

    private static ClusterSpec withSystem(String settings) {
        return new AgreedSpecReader(new ServerId("a")).read("""
                {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["app"]}},
                 "cluster": {"system": {"app": {"data": ["x"], %s}}}}
                """.formatted(settings.replace('\'', '"')));
    }
}
