package flip.lab.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.lab.sim.Fault;
import flip.lab.sim.Swarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;

class SimOptionsTest {
    @Test
    void hoursMayBeParts() {
        assertThat(SimOptions.read(new String[] {"--hours", "0.5"}).length()).contains(Duration.ofMinutes(30));
    }

    @Test
    void withoutOptionsEverythingCanHappen() {
        assertThat(SimOptions.read().swarm()).isEqualTo(Swarm.ALL.withElections());
    }

    @Test
    void thePrintedOptionsGiveTheSameRuns() {
        String line = "--servers 3,5 --non-voters 1 --chaos 9 --timing 100,250,60,0,3 --always crash"
                + " --no-elections --only loss,lost-disk --without loss";

        SimOptions again =
                SimOptions.read(SimOptions.read(line.split(" ")).words().split(" "));

        assertThat(again.swarm())
                .isEqualTo(Swarm.ALL
                        .sizes(3, 5)
                        .nonVoters(1)
                        .chaos(9)
                        .timings(Swarm.timing(100, 250, 60, 0, 3))
                        .always(Fault.CRASH)
                        .only(Fault.LOST_DISK));
        assertThat(again.words()).endsWith("--no-elections");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --seed abc       | option '--seed': 'abc' is not
                    --hours 0        | --hours is more than 0 and at most 1000, not 0
                    --hours NaN      | --hours is more than 0 and at most 1000, not NaN
                    --hours long     | option '--hours': 'long' is not
                    --timing 1,2     | --timing needs 5 numbers with commas between, not 1,2
                    --servers 3,many | option '--servers' (N): 'many' is not
                    --only LOST      | there is no LOST; there are [LOSS,
                    --colour red     | Unknown options: '--colour'
                    --seed           | Missing required parameter for option '--seed'
                    """)
    void aWrongOptionIsNamed(String line, String sentence) {
        assertThatThrownBy(() -> SimOptions.read(line.split(" ")))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining(sentence);
    }
}
