package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("Other tests send wrong tokens, too.")
class WrongTokensTest {
    private final AtomicLong nanos = new AtomicLong();
    private final WrongTokens wrongTokens = new WrongTokens(nanos::get);

    @Test
    void theLogGetsOneLineAMinute() {
        Logger log = (Logger) LoggerFactory.getLogger(WrongTokens.class);
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        log.addAppender(appender);

        for (int i = 0; i < 200; i++) {
            wrongTokens.add("192.0.2.1");
        }
        nanos.addAndGet(WrongTokens.LOG_INTERVAL.toNanos());
        wrongTokens.add("192.0.2.2");
        log.detachAppender(appender);

        assertThat(appender.list)
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "an HTTP request from 192.0.2.1 has a wrong token; 1 since the agent's start",
                        "an HTTP request from 192.0.2.2 has a wrong token; 201 since the agent's start");
    }
}
