package flip.agent.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.FakeAgent;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.WitnessReport;
import flip.agent.cli.Commands;
import flip.agent.http.AdminServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitCommandTest {
    @ParameterizedTest
    @CsvSource({"ready, 0", "untested, 2"})
    void aPairIsHealthyOnlyAfterTheTestOfItsWitness(String state, int exitCode, @TempDir Path folder)
            throws IOException {
        JsonObject json = JsonParser.parseString(
                        Reports.of(StatusReport.Health.HEALTHY).toJson())
                .getAsJsonObject();
        json.add("witness", new Gson().toJsonTree(new WitnessReport("store", "witness_ssh", state, "", "")));
        FakeAgent agent = new FakeAgent() {
            @Override
            public StatusReport status() {
                return StatusReport.fromJson(json.toString());
            }
        };

        try (AdminServer server = AdminServer.bind(folder.resolve("s"), agent)) {
            String[] line = {
                "wait",
                "--healthy",
                "--timeout",
                "0s",
                "--socket",
                server.socket().toString()
            };
            StringWriter output = new StringWriter();

            int code = Commands.run(line, (config, named) -> 0, new PrintWriter(output), new PrintWriter(output));

            assertThat(code).as("%s", output).isEqualTo(exitCode);
        }
    }
}
