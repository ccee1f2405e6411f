package flip.agent.telemetry;

import com.google.common.base.Ascii;
import flip.agent.api.EventCode;
import flip.membership.Notice;
import flip.systems.diagnosis.Severity;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Publishes events to the log and the journal. Like the log, it is one for the process. Any thread may publish, and
 * never waits.
 *
 * <pre>{@code
 * Events.of(EventCode.SERVER_DOWN).with("server", id).publish("{} is down", id);
 * }</pre>
 *
 * <p>The log line has the key-value pairs {@code code} and {@code severity}, as lower-case strings, and then the
 * fields.
 */
public final class Events {
    private static final Logger log = LoggerFactory.getLogger(Events.class);

    private static volatile Optional<EventJournal> journal = Optional.empty();

    private static final ScopedValue<Instant> TIME = ScopedValue.newInstance();

    private Events() {}

    /** Returns a task whose events and log lines have the present time, however late it runs. */
    public static Runnable datedNow(Runnable task) {
        Instant now = Instant.now();
        return () -> ScopedValue.where(TIME, now).run(task);
    }

    /** Returns the time of what this thread is publishing. */
    static Instant time() {
        return TIME.isBound() ? TIME.get() : Instant.now();
    }

    /** Names the journal. Earlier events are only in the log. */
    public static void recordIn(EventJournal opened) {
        journal = Optional.of(opened);
    }

    public static Builder of(EventCode code) {
        return new Builder(code);
    }

    /** Publishes the end of a script, a hook, or a request to a driver. */
    public static void scriptRan(Notice.ScriptRan run) {
        of(run.failed() ? EventCode.SCRIPT_FAILED : EventCode.SCRIPT_RAN)
                .with("system", run.system())
                .with("datum", run.datum())
                .with("verb", run.verb())
                .with("took_ms", run.took().toMillis())
                .with("reason", run.reason())
                .publish("{}", run.sentence());
    }

    /** Publishes a line that a script or a hook has printed. */
    public static void scriptSaid(String system, String datum, String script, String line) {
        of(EventCode.SCRIPT_OUTPUT)
                .with("system", system)
                .with("datum", datum)
                .publish("{} {}: {} says: {}", system, datum, script, line);
    }

    /** Event that is not published yet. */
    public static final class Builder {
        private final EventCode code;
        private final Map<String, String> fields = new LinkedHashMap<>();

        private Builder(EventCode code) {
            this.code = code;
        }

        /** Adds a field, unless its value is empty. */
        public Builder with(String name, Object value) {
            String text = value.toString();
            if (!text.isEmpty()) {
                fields.put(name, text);
            }
            return this;
        }

        /** Publishes the event. Message and arguments are those of SLF4J. */
        public void publish(String format, @Nullable Object... arguments) {
            FormattingTuple message = MessageFormatter.arrayFormat(format, arguments);
            LoggingEventBuilder line = log.atLevel(level(code.severity()))
                    .setCause(message.getThrowable())
                    .addKeyValue("code", code.label())
                    .addKeyValue("severity", Ascii.toLowerCase(code.severity().name()));
            for (Map.Entry<String, String> field : fields.entrySet()) {
                line = line.addKeyValue(field.getKey(), field.getValue());
            }
            line.log(message.getMessage());
            journal.ifPresent(it -> it.add(time(), code, message.getMessage(), fields));
        }
    }

    private static Level level(Severity severity) {
        return switch (severity) {
            case EMERGENCY, ALERT, CRITICAL, ERROR -> Level.ERROR;
            case WARNING -> Level.WARN;
            case NOTICE, INFO -> Level.INFO;
            case DEBUG -> Level.DEBUG;
        };
    }
}
