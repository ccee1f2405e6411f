package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import flip.membership.protocol.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstErrorTest {
    private static final Moment START = new Moment(0);
    private static final Moment LATER = START.plus(Duration.ofMinutes(1));

    private final FirstError error = new FirstError();

    @ParameterizedTest
    @CsvSource(delimiter = '=', textBlock = """
            Picked up options|Error: Port already in use|Caused by: BindException|  ... 11 more = Error: Port already in use
            Unrecognized option: -Xmine|Error: Could not create the Java Virtual Machine.       = Unrecognized option: -Xmine
            Error occurred during initialization of VM|Too small maximum heap                  = Too small maximum heap
            Traceback (most recent call last):|  raise KeyError(1)|KeyError: 1                 = KeyError: 1
            starting|I give up|                                                                = I give up
            """)
    void aFailedStartIsKnownByItsFirstError(String lines, String reason) {
        Splitter.on('|').split(lines).forEach(line -> error.accept(line, START));

        assertThat(error.ofStart()).isEqualTo(reason);
    }

    @Test
    void aCrashIsNotBlamedOnAnOldErrorOrOnSmallTalk() {
        error.accept("an old error", START);
        assertThat(error.ofCrash(LATER)).isEmpty();

        for (Moment now = START; !now.isAfter(LATER); now = now.plus(Duration.ofSeconds(1))) {
            error.accept("all is well", now);
        }
        assertThat(error.ofCrash(LATER)).isEmpty();

        error.accept("a new error", LATER);
        assertThat(error.ofCrash(LATER)).isEqualTo("a new error");
    }
}
