package flip.agent.cli.debug;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.AgreedSpecReader;
import flip.agent.dump.DumpFormatException;
import flip.agent.dump.Replay;
import flip.agent.os.TextSanitizer;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replays a dump. */
@Command(
        name = "replay",
        description = {
            "Replays a dump, explains each step, and compares it with what the agent did.",
            "The replay sends no messages, writes no files and runs no scripts. Use the version of flip"
                    + " that wrote the dump."
        },
        exitCodeList = {
            "0:Every step matches what the agent did.",
            "1:At least one step differs.",
            "2:Nothing can be compared: the dump is damaged, or lacks the first steps."
        },
        footer = "  flip debug replay /var/lib/flip/broken-1763760000000.dump.gz")
final class ReplayCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "FILE", description = "A file that `flip debug dump`, or the agent itself, has written.")
    private Path file = Path.of("");

    @Option(names = "--messages", description = "Also show each message, timer tick and answer.")
    private boolean messages;

    @Override
    public Integer call() throws CliException {
        PrintWriter out = spec.commandLine().getOut();
        Replay replay =
                new Replay(file, AgreedSpecReader::new, messages, line -> out.println(TextSanitizer.printable(line)));
        try {
            return switch (replay.run()) {
                case EQUAL -> 0;
                case DIFFERENT -> ExitCode.FAILED;
                case READ_ONLY -> ExitCode.NOT_COMPARED;
            };
        } catch (DumpFormatException e) {
            throw new CliException(ExitCode.NOT_COMPARED, TextSanitizer.printable(String.valueOf(e.getMessage())));
        }
    }
}
