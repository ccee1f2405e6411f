package flip.agent.runtime;

import com.google.common.collect.Streams;
import flip.agent.config.host.HostFault;
import flip.agent.config.host.HostSubnets;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.value.Settings;
import flip.agent.driver.DriverRegistry;
import flip.agent.dump.StepRecorder;
import flip.agent.election.NodeBridge;
import flip.agent.hooks.NotifyHooks;
import flip.agent.hooks.ProgramRunner;
import flip.agent.host.AddressWatch;
import flip.agent.plugins.Plugins;
import flip.agent.telemetry.EventJournal;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecCache;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Services that outlast a node.
 *
 * @param clusterSpecs that were read
 * @param scripts for runs of scripts
 * @param drivers for runs by drivers
 * @param watch on the addresses that are held
 * @param programs for checks, hooks and jobs
 * @param notifyHooks takes the changes of this server's state
 * @param plugins of this host
 * @param keys of this server
 * @param witnessFaults why no new cluster may form with the witness; empty for a server that has had a cluster
 * @param validator takes the messages about validation; must not block
 * @param stepRecorder of the node
 * @param journal keeps the failovers
 * @param elections takes the state of the node, and the packets of elections
 * @param onFatalError gets the cause when an invariant is broken; does not return
 * @param agreed gets each cluster spec under which data may be held here
 */
public record NodeServices(
        ClusterSpecCache clusterSpecs,
        ScriptAdapter scripts,
        DriverRegistry drivers,
        AddressWatch watch,
        ProgramRunner programs,
        NotifyHooks notifyHooks,
        Plugins plugins,
        KeyService keys,
        List<String> witnessFaults,
        BiConsumer<ServerId, Message.Body> validator,
        StepRecorder stepRecorder,
        EventJournal journal,
        NodeBridge elections,
        Consumer<Throwable> onFatalError,
        Consumer<ClusterSpec> agreed) {

    ControlMessageHandler controlMessages(
            ServerId self, Supplier<ClusterSpec> inForce, BiConsumer<ServerId, Message> send) {
        return new ControlMessageHandler(
                self, keys, validator, () -> inForce.get().configuration().roster(), send);
    }

    FormationCheck formation(Settings settings) {
        List<String> unsafe = settings.unsafe().isEmpty()
                ? keys.unsafeForNewCluster().stream().toList()
                : settings.unsafe();
        Stream<String> misplaced = HostSubnets.mismatches(settings.clusterSpec(), settings.self()).stream()
                .filter(HostFault::isError)
                .limit(1)
                .map(HostFault::sentence);
        return new FormationCheck(
                Streams.concat(unsafe.stream(), witnessFaults.stream(), misplaced)
                        .toList(),
                settings.lacksTiebreaker(),
                settings.systemsWithUnsafeRoleCheck(),
                UnitRequirements.faults(settings.clusterSpec(), settings.self()));
    }
}
