package flip.agent.cli.migrate;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.json.Problem;
import flip.agent.dump.PrivateFile;
import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Translates the configuration of another program. */
@Command(
        name = "import",
        description = {
            "Writes a configuration from one of keepalived or vippy.",
            "Whatever has no counterpart is named, with what to do instead. Import once, and copy the result to all servers.",
            "Two servers are no quorum. They need a third that only votes: an arbiter."
        },
        exitCodeList = {"0:The file is written.", "1:It is not."},
        footer = {
            "  flip import keepalived /etc/keepalived/keepalived.conf \\",
            "      lb1=10.0.0.1 lb2=10.0.0.2 --arbiter arbiter=10.0.0.3",
            "  flip import vippy /etc/vippy.conf --arbiter arbiter=10.0.0.3"
        })
public final class ImportCommand implements Callable<Integer> {
    private static final int MIN_VOTERS = 3;
    private static final String NO_QUORUM =
            "with fewer than three servers, nothing fails over when one is lost";

    private enum Source {
        KEEPALIVED,
        VIPPY
    }

    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PROGRAM", description = "keepalived or vippy.")
    private Source source = Source.KEEPALIVED;

    @Parameters(index = "1", paramLabel = "FILE", description = "Its configuration.")
    private Path file = Path.of("");

    @Parameters(
            index = "2..*",
            paramLabel = "NAME=IP",
            description =
                    "The servers. For keepalived, the one with FILE comes first. For vippy, the names of its nodes are their host names otherwise.")
    private Map<String, String> servers = new LinkedHashMap<>();

    @Option(
            names = "--arbiter",
            paramLabel = "NAME=IP",
            description = "A server that only votes, and may be small.")
    private Map<String, String> arbiters = new LinkedHashMap<>();

    @Option(
            names = "--unsafe",
            description =
                    "Write a file for two servers. When one of them is lost, nothing fails over.")
    private boolean unsafe;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "The new file to write (" + ConfigurationFile.DEFAULT_PATH + ").")
    private Path target = Path.of(ConfigurationFile.DEFAULT_PATH);

    public ImportCommand() {}

    @Override
    public Integer call() throws CliException {
        Translation translation = translated();
        if (!Collections.disjoint(translation.servers().keySet(), arbiters.keySet())) {
            throw failed("the arbiter has the name of another server: give it its own");
        }
        if (translation.servers().size() + arbiters.size() < MIN_VOTERS) {
            if (!unsafe) {
                throw failed(
                        NO_QUORUM
                                + ". Which host can be the arbiter? Add --arbiter NAME=IP, or --unsafe to go without");
            }
            translation.note("--unsafe", NO_QUORUM + "; `flip recover` then has to be run by hand");
        }
        String json = translation.toJson(arbiters);
        for (Problem problem :
                ConfigurationFile.read(json, target, new LocalIdSource.Anyone(), true).problems()) {
            if (problem.isError()) {
                throw failed(
                        file
                                + " cannot be translated: "
                                + problem.what()
                                + ". "
                                + problem.remedy());
            }
        }
        write(json);
        PrintWriter out = spec.commandLine().getOut();
        out.printf("%s is written. What is different in flip:%n%n", target);
        translation
                .notes()
                .forEach(note -> out.println(Terminal.wrapped("  " + note, Terminal.columns())));
        out.printf("%nCopy the file to each server, and run `flip validate` there.%n");
        return 0;
    }

    private Translation translated() throws CliException {
        Translation translation = new Translation();
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            if (source == Source.VIPPY) {
                VippyFile.translate(text, translation);
            }
            translation.servers().putAll(servers);
            if (source == Source.KEEPALIVED) {
                KeepalivedFile.translate(text, translation);
            }
            return translation;
        } catch (IOException e) {
            throw failed(file + " cannot be read: " + e);
        } catch (IllegalArgumentException e) {
            throw failed(file + ": " + e.getMessage());
        }
    }

    private void write(String json) throws CliException {
        try (OutputStream out = PrivateFile.create(target)) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        } catch (FileAlreadyExistsException e) {
            throw failed(target + " is there already: name another file with -o");
        } catch (IOException e) {
            throw failed(
                    target
                            + " cannot be written: "
                            + e
                            + ": do this as root, or name another file with -o");
        }
    }

    private static CliException failed(String why) {
        return new CliException(
                ExitCode.FAILED, TextSanitizer.printableJson(why) + "\nno file is written");
    }
}
