package flip.agent.cli.events;

import flip.agent.api.Explanation;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;

/** Tells why an address or job is where it is, and what would move it. */
final class ExplanationTable {
    private ExplanationTable() {}

    static List<String> lines(Explanation it, boolean hasRoleCheck) {
        int columns = Terminal.columns();
        String owners = it.owners().isEmpty() ? " has no owner" : " is assigned to " + String.join(", ", it.owners());
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.wrapped(it.system() + "/" + it.datum() + owners + ": " + it.reason(), columns));
        lines.add("");
        Table table = new Table("SERVER", "ROLE", "CAN HOLD IT");
        it.servers()
                .forEach(each -> table.add(
                        each.server(),
                        role(each, hasRoleCheck),
                        answer(each, it.owners().contains(each.server()))));
        lines.addAll(table.lines(TextColors.ofOutput(), columns));
        if (!it.wouldMove().isEmpty()) {
            lines.addAll(List.of("", "It would move"));
            it.wouldMove().forEach(line -> lines.add(Terminal.wrapped("  " + line, columns)));
        }
        return lines;
    }

    /** The roles in the JSON are frozen, and some are older words than those that an operator reads. */
    private static String role(Explanation.Candidate server, boolean hasRoleCheck) {
        return switch (server.role()) {
            case "home" -> "preferred";
            case "stand-in" -> "standby";
            case "standby" -> hasRoleCheck ? "replica" : "standby";
            default -> server.role();
        };
    }

    private static String answer(Explanation.Candidate server, boolean isOwner) {
        if (server.obstacle().isEmpty()) {
            return "yes";
        }
        return (isOwner ? "yes, but it is " : "no: ") + server.obstacle();
    }
}
