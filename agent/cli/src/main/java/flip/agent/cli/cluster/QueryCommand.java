package flip.agent.cli.cluster;

import flip.agent.api.ApiJson;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Common part of the commands that only ask the agent, and print its answer. */
final class QueryCommand {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private AdminClient client = new AdminClient();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    <T> T ask(String path, Class<T> type) throws CliException {
        return ask(path, type, ExitCode.FAILED);
    }

    /** Asks the agent, and fails with this exit code if it refuses. */
    <T> T ask(String path, Class<T> type, int exitCode) throws CliException {
        AdminClient.Response answer = client.get(path);
        if (!answer.isOk()) {
            throw new CliException(exitCode, answer.errorMessage());
        }
        return answer.as(text -> ApiJson.read(text, type));
    }

    AdminClient client() {
        return client;
    }

    /** Prints the answer as JSON, or as these lines. Returns the exit code. */
    <T> int show(String path, Class<T> type, Function<T, List<String>> lines) throws CliException {
        T answer = ask(path, type);
        return print(answer, lines.apply(answer));
    }

    int print(Object answer, List<String> lines) {
        (json ? List.of(ApiJson.write(answer)) : lines)
                .forEach(spec.commandLine().getOut()::println);
        return 0;
    }
}
