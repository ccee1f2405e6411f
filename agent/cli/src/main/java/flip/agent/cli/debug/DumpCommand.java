package flip.agent.cli.debug;

import flip.agent.api.ApiJson;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.dump.PrivateFile;
import flip.agent.os.IoErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes the recent events of an agent to a file. */
@Command(
        name = "dump",
        description = {
            "Saves the agent's recent events and its reactions to a file, for `flip debug replay`.",
            "The file is compressed text. It contains the cluster's configuration, but not the cluster key."
        },
        exitCodeList = {"0:The file was written.", "1:It could not be written.", "3:No agent answers."},
        footer = "  flip debug dump -o web1.dump.gz")
final class DumpCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The file to create. Default: flip-DATE-TIME.dump.gz.")
    private Optional<Path> output = Optional.empty();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    @Override
    public Integer call() throws CliException {
        AdminClient.Response answer = client.get("/v1/debug/dump");
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, answer.errorMessage());
        }
        Path file = output.orElseGet(DumpCommand::defaultFile);
        try (OutputStream out = PrivateFile.create(file)) {
            answer.writeTo(out);
        } catch (FileAlreadyExistsException e) {
            throw new CliException(ExitCode.FAILED, file + " already exists: choose another file with -o");
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, file + " cannot be written: " + IoErrors.reason(e));
        }
        spec.commandLine().getOut().println(json ? ApiJson.write(Map.of("file", file.toString())) : file);
        return 0;
    }

    private static Path defaultFile() {
        DateTimeFormatter format = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);
        return Path.of("flip-" + LocalDateTime.now(ZoneId.systemDefault()).format(format) + ".dump.gz");
    }
}
