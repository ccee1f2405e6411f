package flip.agent.cli.demo;

import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * State of the demo's servers at one moment.
 *
 * @param servers in the order of the configuration
 */
record DemoSnapshot(List<Server> servers) {
    /**
     * State of one server.
     *
     * @param id its name
     * @param isOn whether its host has power
     * @param isPlugged whether its network cable is plugged in
     * @param report status of its agent; empty when that does not answer
     * @param held the addresses on the host, sorted
     */
    record Server(String id, boolean isOn, boolean isPlugged, Optional<StatusReport> report, List<String> held) {
        boolean isWitness() {
            return id.equals(DemoConfig.WITNESS);
        }

        boolean hasLease() {
            return report.map(status -> status.lease().held()).orElse(false);
        }

        /** Tells whether all is well for the next fault. In a pair, neither server may still have the casting vote. */
        boolean isReady() {
            return hasLease()
                    && report.filter(status -> status.health() == Health.HEALTHY && status.failuresTolerated() > 0)
                            .isPresent();
        }
    }

    /** Addresses by server, without the servers that hold none. */
    SortedMap<String, List<String>> holdings() {
        SortedMap<String, List<String>> holdings = new TreeMap<>();
        for (Server server : servers) {
            if (!server.held().isEmpty()) {
                holdings.put(server.id(), server.held());
            }
        }
        return holdings;
    }

    /**
     * Changes since an earlier snapshot, a sentence for each address that a server released or took. A server without
     * power releases nothing: its addresses went with it.
     */
    List<String> changesSince(DemoSnapshot earlier) {
        List<String> released = new ArrayList<>();
        List<String> taken = new ArrayList<>();
        for (Server server : servers) {
            List<String> before = earlier.servers().stream()
                    .filter(other -> other.id().equals(server.id()))
                    .findFirst()
                    .map(Server::held)
                    .orElse(List.of());
            if (server.isOn()) {
                before.stream()
                        .filter(address -> !server.held().contains(address))
                        .forEach(address -> released.add(server.id() + " releases " + address));
            }
            server.held().stream()
                    .filter(address -> !before.contains(address))
                    .forEach(address -> taken.add(server.id() + " takes " + address));
        }
        released.addAll(taken);
        return released;
    }

    /** Tells whether more than half of the servers can talk to each other. */
    boolean hasMajority() {
        return servers.stream()
                                .filter(server -> server.isOn() && server.isPlugged())
                                .count()
                        * 2
                > servers.size();
    }

    /** The table that people see. */
    List<String> lines(TextColors textColors, int columns) {
        Table table = new Table("SERVER", "POWER", "CABLE", "STATE", "ADDRESSES");
        Optional<StatusReport> agreed = latestView();
        for (Server server : servers) {
            table.add(
                    textColors.strong(server.id()),
                    power(server, textColors),
                    server.isPlugged() ? "plugged in" : textColors.bad("pulled"),
                    state(server, agreed, textColors),
                    server.id().equals(DemoConfig.ARBITER) || server.isWitness()
                            ? textColors.faint("only votes")
                            : textColors.strong(String.join(" ", server.held())));
        }
        return table.lines(textColors, columns);
    }

    private static String power(Server server, TextColors textColors) {
        if (!server.isOn()) {
            return textColors.bad("off");
        }
        return server.report().isPresent() || server.isWitness() ? "on" : textColors.warning("starting");
    }

    private static String state(Server server, Optional<StatusReport> agreed, TextColors textColors) {
        String state = agreed.map(status -> status.servers().get(server.id()))
                .map(StatusReport.ServerReport::state)
                .orElse("");
        return state.equals("up") ? textColors.good(state) : textColors.warning(state);
    }

    /** Status of a server with a lease if there is one, and of these the one with the newest view. */
    private Optional<StatusReport> latestView() {
        return servers.stream()
                .flatMap(server -> server.report().stream())
                .max(Comparator.comparing(
                                (StatusReport status) -> status.lease().held())
                        .thenComparingLong(StatusReport::epoch));
    }
}
