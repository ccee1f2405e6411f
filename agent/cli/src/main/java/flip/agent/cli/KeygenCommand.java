package flip.agent.cli;

import flip.agent.config.SharedSecrets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints a new key. */
@Command(
        name = "keygen",
        description = "Prints a new random key for a configuration.",
        exitCodeList = "0:The key is printed.",
        footer = "  flip keygen")
final class KeygenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        spec.commandLine().getOut().println(SharedSecrets.random());
        spec.commandLine().getOut().flush();
        return 0;
    }
}
