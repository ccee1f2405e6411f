package flip.agent.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of the configured protection is in force. */
class SafetyLayersTest {
    private static final ServerId SELF = new ServerId("a");
    private static final ClusterSpec CATALOG = new AgreedSpecReader(SELF).read("""
                            {"quorum": 1,
                             "servers": {
                               "a": {"ip": "127.0.0.1", "port": 1, "systems": ["s", "d", "k"]},
                               "b": {"ip": "127.0.0.1", "port": 2, "systems": ["e"], "voter": false}},
                             "cluster": {"system": {
                               "s": {"alive": "up", "down": "down", "no_quorum_policy": "stop", "data": ["1"]},
                               "d": {"driver": "ip_driver", "kernel_lease": false, "data": ["2"]},
                               "e": {"driver": "ip_driver", "data": ["3"]},
                               "k": {"driver": "ip_driver", "kernel_lease": true, "data": ["4"]}}}}
                            """);

    @Test
    void eachSystemCarriedHereHasWhatItsDriverReports() {
        assertThat(SafetyLayers.of(CATALOG, SELF, saying("will kernel_lease=nftables more"), Set.of()))
                .isEqualTo(Map.of(
                        "s", new LayersReport("", false, "", true),
                        "d", new LayersReport("ip_driver", true, "", false),
                        "k", new LayersReport("ip_driver", true, "nftables", false)));
    }

    @Test
    void aMissingKernelLeaseIsReportedAsNone() {
        assertThat(SafetyLayers.of(CATALOG, SELF, saying("kernel_lease=none"), Set.of("k"))
                        .get("k"))
                .isEqualTo(new LayersReport("ip_driver", false, LayersReport.NONE, false));
    }

    @Test
    void theKernelLeaseOfDataWithFormerSettingsIsUnknown() {
        assertThat(SafetyLayers.of(CATALOG, SELF, saying("kernel_lease=nftables"), Set.of("d", "k")))
                .containsEntry("k", new LayersReport("ip_driver", false, LayersReport.UNKNOWN, false))
                .containsEntry("d", new LayersReport("ip_driver", false, "", false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"kernel_lease": false} | "5"                                            | ''
                    {"kernel_lease": null}  | "5"                                            | ''
                    {}                      | {"id": "5", "config": {"kernel_lease": false}} | partly
                    {}                      | "5"                                            | nftables
                    """)
    void aConfigThatTurnsTheKernelLeaseOffIsShown(String config, String datum, String shown) {
        String text = """
                {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["k"], "config": {"k": %s}}},
                 "cluster": {"system": {"k": {
                   "driver": "ip_driver", "kernel_lease": true, "data": ["4", %s]}}}}
                """.formatted(config, datum);
        ClusterSpec clusterSpec = new AgreedSpecReader(SELF).read(text);

        assertThat(SafetyLayers.of(clusterSpec, SELF, saying("kernel_lease=nftables"), Set.of()))
                .containsEntry("k", new LayersReport("ip_driver", false, shown, false));
    }

    @Test
    void nothingIsInForceBeforeTheDriverSaysHello() {
        assertThat(SafetyLayers.of(CATALOG, SELF, Map.of(), Set.of()).get("k"))
                .isEqualTo(new LayersReport("ip_driver", false, "", false));
    }

    private static Map<String, DriverReport> saying(String words) {
        return Map.of("ip_driver", new DriverReport("ready", 3000, 77, words, true, ""));
    }
}
