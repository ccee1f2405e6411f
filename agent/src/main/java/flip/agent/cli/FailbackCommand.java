package flip.agent.cli;

import com.google.gson.Gson;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CommandFailed;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Ends the wait for a failback. */
@Command(
        name = "failback",
        description = {
            "Lets data return to this server.",
            "With \"failback\": \"manual\" or a duration, a server that is back waits for this."
        },
        exitCodeList = {"0:The cluster is asked, or nothing waits.", "3:No agent answers."},
        footer = "  flip failback")
final class FailbackCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private AdminClient client = new AdminClient();

    @Override
    public Integer call() throws CommandFailed {
        String[] systems =
                client.post("/v1/failback", "{}")
                        .as(text -> new Gson().fromJson(text, String[].class));
        spec.commandLine()
                .getOut()
                .println(
                        systems.length == 0
                                ? "nothing waits for a failback to this server; `flip status` names the servers that wait"
                                : "this server asks for its data of "
                                        + String.join(", ", systems)
                                        + " again");
        return 0;
    }
}
