package flip.lab.faults;

import java.util.ArrayList;
import java.util.List;

/** All cells of the matrix, in the order of their measurement. */
final class FaultScenarios {
    private FaultScenarios() {}

    static List<FaultScenario> all(Scale scale) {
        List<FaultScenario> scenarios = new ArrayList<>();
        scenarios.addAll(CrashScenarios.first(scale));
        scenarios.addAll(PartitionScenarios.first(scale));
        scenarios.addAll(PacketLossScenarios.all(scale));
        scenarios.addAll(CrashScenarios.more(scale));
        scenarios.addAll(PauseScenarios.all(scale));
        scenarios.addAll(PartitionScenarios.more(scale));
        scenarios.addAll(HostFaultScenarios.all(scale));
        scenarios.addAll(AttackScenarios.all());
        return scenarios;
    }
}
