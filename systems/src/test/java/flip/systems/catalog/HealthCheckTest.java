package flip.systems.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HealthCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://localhost/ok?password=x        | http://localhost/ok
            https://ann:x@db:8008/primary#x       | https://db:8008/primary
            curl -fs localhost/ok?password=x -m 1 | curl -fs localhost/ok -m 1
            pgrep -x haproxy?                     | pgrep -x haproxy?
            """)
    void theNameOfACheckHasNoPassword(String written, String shown) {
        assertThat(HealthCheck.withoutSecrets(written)).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS | haproxy            | process haproxy
            PROCESS | mysqld -psecret    | process mysqld ***
            PROCESS | PASSWORD=secret db | process PASSWORD=***
            COMMAND | mysql -psecret     | command mysql ***
            PLUGIN  | redis secret       | plugin redis ***
            FILE    | /srv/my site/ok    | file /srv/my site/ok
            """)
    void aCommandLineInPlaceOfANameIsMasked(HealthCheck.Kind kind, String written, String shown) {
        Duration second = Duration.ofSeconds(1);

        assertThat(new HealthCheck(kind, ImmutableList.of(written), true, second, second, 1, 1, Fitness.UNFIT))
                .hasToString(shown);
    }

    /** A search that began again at each character would need hours for a word of this length. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "?"})
    void thePasswordIsFoundAfterTheLongestWordOfAFile(String character) {
        String word = character.repeat(4_000_000);

        assertThat(HealthCheck.withoutSecrets(word + " http://db/?password=x")).endsWith(character + " http://db/");
    }
}
