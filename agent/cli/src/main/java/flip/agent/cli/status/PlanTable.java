package flip.agent.cli.status;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.agent.api.PlanPreview;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.systems.catalog.DatumName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A plan as text for people. */
record PlanTable(TextColors colors, int columns) {
    /** Returns the lines with all data, or else in a large cluster only with those that would not be served. */
    List<String> lines(PlanPreview plan, boolean listsAll) {
        ShareTable shares = new ShareTable(Maps.transformValues(plan.systems(), Map::values));
        List<String> lines = new ArrayList<>();
        if (listsAll || !shares.isTooLongToList()) {
            lines.addAll(table(plan, it -> true).lines(colors, columns));
        } else {
            Set<DatumName> unserved = unserved(plan);
            Set<DatumName> disabled = disabled(plan);
            add(lines, table(plan, Sets.union(unserved, disabled)::contains));
            String all = disabled.isEmpty() ? "all" : "all but " + disabled.size() + " disabled";
            String summary = "Of %d addresses and jobs, %d would move, and %s. --all lists them all."
                    .formatted(
                            shares.size(),
                            plan.moves().stream()
                                    .filter(it -> !it.to().isEmpty())
                                    .count(),
                            plan.served() ? all + " would be served" : unserved.size() + " would not be served");
            add(lines, List.of(Terminal.wrapped(summary, columns)));
        }
        Set<String> owners = new TreeSet<>();
        plan.systems().values().forEach(data -> data.values().forEach(owners::addAll));
        if (!owners.isEmpty()) {
            add(lines, shares.table(owners));
        }
        return lines;
    }

    private static Set<DatumName> unserved(PlanPreview plan) {
        return plan.unserved().stream()
                .map(it -> new DatumName(it.system(), it.datum()))
                .collect(Collectors.toSet());
    }

    /** Only a disabled datum can lack an owner without counting as unserved. */
    private static Set<DatumName> disabled(PlanPreview plan) {
        Set<DatumName> ownerless = new HashSet<>();
        plan.systems()
                .forEach((system, data) -> Maps.filterValues(data, List::isEmpty)
                        .keySet()
                        .forEach(it -> ownerless.add(new DatumName(system, it))));
        return Sets.difference(ownerless, unserved(plan)).immutableCopy();
    }

    private void add(List<String> lines, Table table) {
        if (!table.isEmpty()) {
            add(lines, table.lines(colors, columns));
        }
    }

    private static void add(List<String> lines, List<String> paragraph) {
        if (!lines.isEmpty()) {
            lines.add("");
        }
        lines.addAll(paragraph);
    }

    private Table table(PlanPreview plan, Predicate<DatumName> isListed) {
        Map<DatumName, String> remarks = new HashMap<>();
        plan.moves()
                .forEach(it -> remarks.put(
                        new DatumName(it.system(), it.datum()),
                        colors.warning(
                                it.from().isEmpty() ? "has no owner now" : "moves from " + joinNames(it.from()))));
        disabled(plan).forEach(it -> remarks.put(it, colors.faint("disabled")));
        plan.unserved()
                .forEach(it ->
                        remarks.put(new DatumName(it.system(), it.datum()), colors.bad("not served: " + it.detail())));
        Table table = new Table(
                "SYSTEM",
                Table.dataHeading(plan.systems().values().stream().flatMap(it -> it.keySet().stream())),
                "SERVER",
                "");
        plan.systems()
                .forEach((system, data) -> Maps.filterKeys(data, it -> isListed.test(new DatumName(system, it)))
                        .forEach((datum, servers) -> table.add(
                                system,
                                colors.strong(datum),
                                servers.isEmpty() ? colors.bad("no owner") : joinNames(servers),
                                remarks.getOrDefault(new DatumName(system, datum), ""))));
        return table;
    }

    private static String joinNames(List<String> servers) {
        return String.join(", ", servers);
    }
}
