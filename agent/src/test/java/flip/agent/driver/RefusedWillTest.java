package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A driver that does not take the last will. */
class RefusedWillTest {
    private static final String NAME = "sulky";
    private static final String REFUSED =
            "WARNING driver sulky does not take the last will: no room for it";
    private static final String HAS =
            "INFO driver sulky has the last will: if this agent dies, others take over at once";
    private static final Logger LOG = Logger.getLogger("flip.will");

    private final Queue<String> logged = new ConcurrentLinkedQueue<>();
    private final List<DriverRequest> asked = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final DriverLastWill will =
            new DriverLastWill(NAME, DriverTimeouts.DEFAULT.reply(), asked::add, fault -> {});
    private final Handler handler =
            new Handler() {
                @Override
                public void publish(LogRecord entry) {
                    String line = entry.getLevel() + " " + entry.getMessage();
                    if (line.contains(NAME)) {
                        logged.add(line);
                    }
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };

    @BeforeEach
    void isReady() {
        LOG.addHandler(handler);
        will.node(events::add);
        will.begins("will");
        will.ready();
    }

    @AfterEach
    void remove() {
        LOG.removeHandler(handler);
    }

    private void handOver(DriverMessage.Verdict answer) {
        will.handOver("10.0.0.2 2200 00");
        asked.remove(0).answer(new DriverMessage.Answer(1, answer, "no room for it"));
        assertThat(asked).isEmpty();
    }

    @Test
    void aRefusedLastWillIsLoggedOnce() {
        handOver(DriverMessage.Verdict.FAILED);
        handOver(DriverMessage.Verdict.FAILED);
        assertThat(logged).containsExactly(REFUSED);

        handOver(DriverMessage.Verdict.OK);
        handOver(DriverMessage.Verdict.OK);
        assertThat(logged).containsExactly(REFUSED, HAS);

        handOver(DriverMessage.Verdict.FAILED);
        handOver(DriverMessage.Verdict.FAILED);
        handOver(DriverMessage.Verdict.OK);
        assertThat(logged).containsExactly(REFUSED, HAS, REFUSED, HAS);
    }

    @Test
    void aRefusalLeavesTheEarlierLastWill() {
        handOver(DriverMessage.Verdict.FAILED);
        assertThat(will.isHandedOver()).isFalse();

        handOver(DriverMessage.Verdict.OK);
        handOver(DriverMessage.Verdict.FAILED);
        assertThat(will.isHandedOver()).isTrue();
    }

    @Test
    void theRefusalOfAnEndedDriverIsNotLogged() {
        will.handOver("10.0.0.2 2200 00");
        will.handOver("10.0.0.2 2200 01");
        will.ends();
        asked.remove(0).fail("it is gone");

        assertThat(logged).isEmpty();
        assertThat(asked).isEmpty();
        assertThat(events)
                .containsExactly(new Event.DriverReady(NAME), new Event.DriverEnded(NAME));
    }
}
