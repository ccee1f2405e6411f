package flip.agent.control.command;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.AdminCommand.ConfirmStopped;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandResponse;
import flip.agent.api.Names;
import flip.agent.api.Selection;
import flip.agent.runtime.ClusterAccess;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.RefusedChangeException;
import java.util.List;
import java.util.Set;

/**
 * Carries out {@code flip release --stopped}. It changes nothing that the cluster has agreed on, so it needs no quorum,
 * and works while the agent is stopping.
 */
final class StopConfirmation {
    private static final int MAX_NAMED = 10;

    private StopConfirmation() {}

    static CommandResponse confirm(Execution execution, ConfirmStopped command, ClusterAccess cluster) {
        if (execution.request().revision().isPresent()) {
            throw new BadRequestException("revision", "a release takes no revision");
        }
        if (command.data().isEmpty()) {
            throw BadRequestException.missing("data");
        }
        Set<DatumName> failing = cluster.failingScripts();
        ImmutableSortedSet.Builder<DatumName> selected = ImmutableSortedSet.naturalOrder();
        command.data().forEach(it -> selected.addAll(select(it, failing, execution)));
        ImmutableSortedSet<DatumName> names = selected.build();

        boolean dryRun = execution.request().dryRun();
        if (!dryRun) {
            cluster.confirmStopped(names);
        }
        return CommandResponse.ofMessage(
                dryRun ? CommandResponse.PREVIEW : CommandResponse.DONE,
                cluster.lastAgreed().map(ClusterAccess.Agreed::revision).orElse(0L),
                "%s %s %s as released, without a successful `down`"
                        .formatted(execution.self(), dryRun ? "would count" : "now counts", list(names)));
    }

    /**
     * Finds what a name stands for, which may be a whole system. Only the failing data are searched, because the
     * configuration may not have them any more.
     */
    private static List<DatumName> select(String name, Set<DatumName> failing, Execution execution) {
        List<DatumName> found = failing.stream()
                .filter(it -> it.system().equals(name)
                        || Selection.matches(name, it.datum())
                        || (name.startsWith(it.system() + "/")
                                && Selection.matches(name.substring(it.system().length() + 1), it.datum())))
                .toList();
        if (found.isEmpty()) {
            throw new RefusedChangeException("no `down` script is failing for %s on %s. %s"
                    .formatted(
                            name,
                            execution.self(),
                            failing.isEmpty()
                                    ? "Run this command on the server that cannot release it"
                                    : "It fails for " + list(failing)));
        }
        if (found.stream().map(DatumName::system).distinct().count() > 1) {
            throw new RefusedChangeException(name + " may mean " + list(Set.copyOf(found)) + ", so write SYSTEM/NAME");
        }
        return found;
    }

    private static String list(Set<DatumName> names) {
        return Names.list(names.stream().sorted().map(DatumName::toString).toList(), MAX_NAMED);
    }
}
