package flip.agent.cli.doctor;

import com.google.common.base.Suppliers;
import flip.agent.config.host.HostFault;
import flip.agent.config.host.HostInspector;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.json.SecretMask;
import flip.agent.config.value.Settings;
import flip.agent.control.file.StartSettings;
import flip.agent.os.Account;
import flip.agent.plugins.Plugins;
import flip.agent.script.ScriptResolver;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Program;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the faults of this host for a command, which need not have the privileges of the agent. */
final class FaultCheck implements HostInspector.Lookup {
    private final Settings settings;
    private final ScriptResolver folders;
    private final Supplier<Plugins> plugins;

    FaultCheck(Settings settings) {
        this.settings = settings;
        folders = new ScriptResolver(settings.scriptsDirs().folders(), settings.scriptsDirs()::trusts);
        plugins = Suppliers.memoize(() -> Plugins.load(settings.pluginsDir()));
    }

    /**
     * Returns the faults of a file's cluster part.
     *
     * @param here the servers that run on this host
     * @param isTolerated the kinds that deserve only a warning if the active configuration has the same fault
     */
    List<HostFault> faults(ClusterSpec cluster, List<ServerId> here, Predicate<HostFault.Kind> isTolerated) {
        HostInspector inspector = new HostInspector(here, this);
        Supplier<Set<String>> old =
                Suppliers.memoize(() -> StartSettings.active(settings.dataDir(), HostInspector.only(here)).stream()
                        .flatMap(it -> inspector.faults(it, Program.NONE).stream())
                        .map(HostFault::what)
                        .collect(Collectors.toSet()));
        return HostFault.abridged(inspector.faults(cluster, settings.alert()).stream()
                .map(it ->
                        it.isError() && isTolerated.test(it.kind()) && old.get().contains(it.what())
                                ? it.asWarning()
                                : it)
                .toList());
    }

    /** Returns the faults of the server to which the settings belong, as doctor shows them. */
    List<Finding> findings() {
        return faults(settings.clusterSpec(), List.of(settings.self()), HostFault.Kind::mayWork).stream()
                .map(it -> new Finding(
                        it.isError() ? Finding.Level.FAIL : Finding.Level.WARN, label(it), it.what(), it.remedy()))
                .distinct()
                .toList();
    }

    /** The Ansible role looks for the labels that begin with "interface". */
    private static String label(HostFault fault) {
        return switch (fault.kind()) {
            case SCRIPT, BYTE_ORDER_MARK -> "script " + SecretMask.inProgram(fault.subject());
            case PROGRAM, CHECKED_INTERFACE, PLUGIN, CA_FILE -> "system " + fault.system();
            case WITNESS -> "witness";
            case ALERT -> "alert";
            case INTERFACE -> "interface " + fault.subject();
            case USER -> "user";
            case UNIT -> "unit of " + fault.system();
            case ADDRESS, SUBNET -> "address";
        };
    }

    @Override
    public Optional<String> whyNoProgram(Program program) {
        return folders.find(program.name()).whyMissing();
    }

    @Override
    public Optional<Path> fileOf(Program program) {
        return folders.find(program.name()) instanceof ScriptResolver.Found.Script script
                ? Optional.of(script.file())
                : Optional.empty();
    }

    @Override
    public Optional<String> whyNoPlugin(String name) {
        return plugins.get().whyNotCheck(name);
    }

    @Override
    public Optional<String> whyNoUser(RunAs user) {
        try {
            Account.lookUp(user.toString());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Optional<String> whyNoUnit(SystemSpec system) {
        return UnitRequirements.faultOfUnits(system);
    }
}
