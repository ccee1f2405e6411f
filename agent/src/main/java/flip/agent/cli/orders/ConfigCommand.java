package flip.agent.cli.orders;

import com.google.gson.JsonParseException;
import flip.agent.admin.Answers;
import flip.agent.admin.ConfigReport;
import flip.agent.admin.ShellWords;
import flip.agent.cli.common.CommandFailed;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.ConfigEdit;
import flip.agent.config.ConfigurationFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the configuration in force, or writes it into this server's file. */
@Command(
        name = "config",
        description = {
            "Prints the configuration in force.",
            "Commands change it, and no file. It has no key, and no setting of one server."
        },
        exitCodeList = {
            "0:It is printed, or saved.",
            "1:This server is in no cluster, or its file cannot be written.",
            "3:No agent answers."
        },
        footer = {"  flip config", "  flip config --save"})
final class ConfigCommand implements Callable<Integer> {
    private static final String PATH = "/v1/config";

    @Option(
            names = "--save",
            description =
                    "Write it into this server's own file. Its key and its own settings stay.")
    private boolean save;

    @Mixin private Question question = new Question();

    @Override
    public Integer call() throws CommandFailed {
        ConfigReport report = question.ask(PATH, ConfigReport.class);
        if (!save) {
            return question.print(report, List.of(Answers.write(report.configuration())));
        }
        Path file = Path.of(report.file());
        String cannot = "cannot save into " + file + ": ";
        Path before;
        try {
            String old = ConfigurationFile.text(file);
            String text = new ConfigEdit(old).clusterPartOf(report.configuration()).text();
            Path real = file.toRealPath();
            before = real.resolveSibling(real.getFileName() + ".old");
            write(before, old, real);
            write(real, text, real);
        } catch (ConfigurationFile.Unreadable e) {
            throw new CommandFailed(ExitCode.FAILED, cannot + e.getMessage() + ". " + e.remedy());
        } catch (JsonParseException | IllegalStateException e) {
            throw new CommandFailed(
                    ExitCode.FAILED, cannot + "it is no JSON object; `flip validate` says where");
        } catch (IOException e) {
            throw new CommandFailed(ExitCode.FAILED, cannot + e);
        }
        question.ask(PATH, ConfigReport.class); // The agent looks at its file after each question.
        String message = file + " has the configuration in force";
        String undo = ShellWords.line("mv", before.toString(), file.toString());
        return question.print(
                Map.of("message", message, "undo", undo), List.of(message + ". To undo: " + undo));
    }

    /** Writes a file in one step, with the owner and the mode of another. It has the key. */
    private static void write(Path file, String text, Path like) throws IOException {
        PosixFileAttributes wanted = Files.readAttributes(like, PosixFileAttributes.class);
        Path temporary = Files.createTempFile(file.resolveSibling(""), ".flip", ".json");
        try {
            Files.writeString(temporary, text, StandardOpenOption.SYNC);
            PosixFileAttributeView view =
                    Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
            view.setOwner(wanted.owner());
            view.setGroup(wanted.group());
            view.setPermissions(wanted.permissions());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
