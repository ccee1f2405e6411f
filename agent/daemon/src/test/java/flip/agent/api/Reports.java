package flip.agent.api;

import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.api.StatusReport.ServerReport;
import flip.agent.api.StatusReport.SystemReport;
import flip.systems.diagnosis.ProblemCode;
import java.util.List;
import java.util.Map;

/** Status reports for tests. */
public final class Reports {
    private Reports() {}

    /** Report of the documented cluster, as flip1 sees it while flip2 is down. */
    public static StatusReport of(Health health) {
        return new StatusReport(
                "flip1",
                "2026-01-02T03:04:05.678Z",
                20,
                new StatusReport.AgentProcess("1.0", 42, 61_000),
                health,
                List.of(),
                health == Health.HEALTHY
                        ? List.of()
                        : List.of(Problem.of(ProblemCode.SERVER_DOWN, "flip2 is down")
                                .with("server", "flip2")),
                List.of(),
                List.of(),
                "running",
                "0000000000000001",
                3,
                "0000000000000002",
                1,
                7,
                7,
                0,
                new StatusReport.Quorum(2, health == Health.CRITICAL ? 1 : 2, 3),
                0,
                new StatusReport.Lease(true, 1_234),
                "",
                Map.of(
                        "flip1",
                        new ServerReport(
                                "up",
                                61_000,
                                true,
                                3,
                                true,
                                true,
                                0,
                                0,
                                true,
                                List.of(),
                                7,
                                false,
                                false,
                                Map.of("ip", new StatusReport.CheckReport("fit", "", "", 0, false)),
                                List.of(),
                                "1.0"),
                        "flip2",
                        new ServerReport(
                                "down",
                                5_000,
                                false,
                                2,
                                true,
                                false,
                                9_100,
                                420,
                                false,
                                List.of(),
                                -1,
                                true,
                                false,
                                Map.of("ip", new StatusReport.CheckReport("fit", "", "", 0, false)),
                                List.of(),
                                "")),
                Map.of(
                        "ip",
                        new SystemReport(
                                "shard",
                                Resource.ADDRESS,
                                "freeze",
                                Map.of(
                                        "192.168.0.1",
                                        new DatumReport(
                                                "192.168.0.1",
                                                List.of("flip1"),
                                                health == Health.HEALTHY ? List.of("flip1") : List.of(),
                                                health == Health.HEALTHY ? "alive" : "failed",
                                                2,
                                                "exit code 1",
                                                List.of("flip"),
                                                Map.of(),
                                                "",
                                                Map.of())),
                                List.of())),
                Map.of(
                        "ip_driver",
                        new DriverReport("gone", 3_000, 0, "", false, "driver ip_driver has ended, with exit code 1")),
                Map.of(
                        "ip", new LayersReport("ip_driver", false, "none", false),
                        "jobs", new LayersReport("", false, "", false)),
                Map.of("datagram_sent", 12L),
                new StatusReport.Disk(0, ""),
                ElectionReport.NONE,
                null);
    }
}
