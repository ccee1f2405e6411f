package flip.agent.witness;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is asked, and what cannot be asked. The end-to-end tests have real answers. */
class GatewayWitnessTest {
    @TempDir
    private Path folder;

    @Test
    void aSampleOfManyAddressesHasSomeOfEachSystemAndOwner() {
        List<String> sample = witness().sample(it -> it.datum().equals("10.0.1.100")).stream()
                .map(it -> it.address().getHostAddress() + (it.isOptional() ? "?" : ""))
                .toList();

        assertThat(sample)
                .hasSize(GatewayWitness.MAX_SAMPLE_SIZE)
                .startsWith("10.0.1.100")
                .contains("10.0.1.1", "10.0.2.1?");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, is on no Ethernet link", "fe80::1, has no interface nosuch0"})
    void aGatewayThatCannotBeAskedIsNotSilent(String gateway, String reason) {
        List<WitnessAnswer> answers = new ArrayList<>();

        witness()
                .ask(
                        new WitnessRequest.Probe(7, Duration.ofMinutes(1), gateway, false, false),
                        it -> true,
                        answers::add);

        assertThat(answers).singleElement().isInstanceOfSatisfying(WitnessAnswer.Unknown.class, it -> {
            assertThat(it.id()).isEqualTo(7);
            assertThat(it.reason()).contains(reason);
        });
    }

    private GatewayWitness witness() {
        String many = IntStream.rangeClosed(1, 100)
                .mapToObj(it -> "\"10.0.1." + it + "\"")
                .collect(joining(", "));
        String text = """
                {"key": "a key of sixteen or more",
                 "servers": {
                  "a": {"ip": "10.0.0.1", "port": 1, "systems": ["many"]},
                  "b": {"ip": "10.0.0.2", "port": 1, "systems": ["many", "other"]}},
                 "cluster": {"config": {"interface": "nosuch0"}, "system": {
                  "many": {"driver": "ip_driver", "data": [%s]},
                  "other": {"alive": "up", "down": "down", "data": ["10.0.2.1"]}}}}
                """.formatted(many);
        ReadResult result =
                ConfigurationFile.read(text, folder.resolve("flip.json"), new LocalIdSource.Named("a"), false);
        Settings settings = ((ReadResult.Accepted) result).settings();
        return new GatewayWitness(settings.clusterSpec(), settings.self());
    }
}
