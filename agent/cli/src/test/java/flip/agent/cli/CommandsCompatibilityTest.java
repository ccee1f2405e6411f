package flip.agent.cli;

import flip.agent.compatibility.Release;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** No command, option or exit code of a release is removed. */
class CommandsCompatibilityTest {
    @Test
    void commandsKeepTheirOptionsAndExitCodes() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine flip = Commands.commandLine(new String[0], (config, id) -> 0, nowhere, nowhere);

        Release.assertKeptSinceEach("commands.list", facts(flip.getCommandSpec()));
    }

    private static List<String> facts(CommandSpec command) {
        List<String> facts = new ArrayList<>();
        if (command.usageMessage().hidden()
                || command.name().equals("debug")
                || command.name().equals("demo")) {
            return facts;
        }
        String name = command.qualifiedName();
        facts.add(name);
        boolean hasProvisionalOptions = name.startsWith("flip import");
        for (OptionSpec option : command.options()) {
            if (!hasProvisionalOptions && !option.hidden() && !option.usageHelp() && !option.versionHelp()) {
                String value = option.arity().min() > 0 ? " VALUE" : "";
                List.of(option.names()).forEach(it -> facts.add(name + " " + it + value));
            }
        }
        command.usageMessage().exitCodeList().keySet().forEach(it -> facts.add(name + " exits with " + it));
        command.subcommands().values().forEach(it -> facts.addAll(facts(it.getCommandSpec())));
        return facts;
    }
}
