package flip.agent.driver;

import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the node knows of the processes of one driver, and the last will that one of them may have. For the node, a
 * process is ready until it has ended or is told to end. The acquisitions and the last will of an ended process are
 * never passed to the next one (R17). Its releases are. Guarded by the driver.
 */
final class DriverLastWill {
    private static final String WORD = "will";

    private static final Logger log = LoggerFactory.getLogger("flip.will");

    private final String driver;
    private final Duration replyTimeout;
    private final Consumer<DriverRequest> sendRequest;
    private final Consumer<String> replaceProcess;
    private Consumer<Event> node = event -> {};

    /** Whether the present process can send a last will. */
    private boolean isSupported;

    /** Whether the node knows a process that is ready. */
    private boolean isReady;

    /** Whether a process may have a last will. */
    private boolean handedOver;

    /** Whether the process has said that it has one. */
    private boolean acknowledged;

    /** Whether an answer to a handover is due. */
    private boolean isReplyPending;

    /** Newest last will, while an earlier one has no answer. So a busy driver owes only one answer. */
    private Optional<String> next = Optional.empty();

    /** Whether the log already says that this driver takes no last will. */
    private boolean isRefusalLogged;

    /** Ended processes that the node has not processed yet. */
    private int unacknowledgedExits;

    /**
     * Last will of one driver.
     *
     * @param sendRequest sends a request to the process
     * @param replaceProcess called with the reason to replace the process
     */
    DriverLastWill(
            String driver,
            Duration replyTimeout,
            Consumer<DriverRequest> sendRequest,
            Consumer<String> replaceProcess) {
        this.driver = driver;
        this.replyTimeout = replyTimeout;
        this.sendRequest = sendRequest;
        this.replaceProcess = replaceProcess;
    }

    /** Connects another node, which is told what is ready. */
    void setListener(Consumer<Event> listener) {
        node = listener;
        next = Optional.empty();
        unacknowledgedExits = 0;
        if (isReady) {
            node.accept(new Event.DriverReady(driver));
        }
    }

    /** A new process has said what it can do. It has no last will yet. */
    void onHello(String words) {
        isSupported = List.of(words.split(" ")).contains(WORD);
        handedOver = false;
        acknowledged = false;
        isReplyPending = false;
        next = Optional.empty();
    }

    /** Notes that the process takes requests. */
    void onReady() {
        if (isSupported) {
            isReady = true;
            node.accept(new Event.DriverReady(driver));
        }
    }

    /** Notes that the process has ended, or that its input is about to be closed. It then sends its last will. */
    void onExit() {
        if (isReady) {
            isReady = false;
            unacknowledgedExits++;
            node.accept(new Event.DriverEnded(driver));
        }
    }

    /** Notes that the node has processed the end of one process. */
    void acknowledgeExit() {
        unacknowledgedExits = Math.max(0, unacknowledgedExits - 1);
    }

    /** Returns whether the node has processed the end of every ended process. */
    boolean isNodeUpToDate() {
        return unacknowledgedExits == 0;
    }

    /** Returns whether the process that runs is the one that the node takes for ready. */
    private boolean isCurrentProcessReady() {
        return isReady && isNodeUpToDate();
    }

    /** Returns whether a process may have a last will. */
    boolean isHandedOver() {
        return handedOver;
    }

    /** Returns whether the node's process has confirmed its last will. */
    boolean isAcknowledged() {
        return isReady && acknowledged;
    }

    /** Hands a last will to the process, as ADDRESS PORT HEX for each receiver. */
    void handOver(String receivers) {
        if (isCurrentProcessReady() && isReplyPending) {
            next = Optional.of(receivers);
        } else if (isCurrentProcessReady()) {
            isReplyPending = true;
            handedOver = true;
            sendRequest.accept(DriverRequest.of(WORD + " " + receivers, this::handOverAnswered));
        }
    }

    private void handOverAnswered(DriverMessage.Answer answer) {
        isReplyPending = false;
        if (answer.ok()) {
            onAccepted();
        } else if (isReady) {
            handedOver = acknowledged; // The one before still counts, if there was one.
            onRefused(DriverMessage.shown(answer.rest()));
        }
        Optional<String> newest = next;
        next = Optional.empty();
        newest.ifPresent(this::handOver);
    }

    private void onAccepted() {
        if (!acknowledged || isRefusalLogged) {
            log.info("driver {} has the last will: if this agent dies, others take over at once", driver);
        }
        acknowledged = true;
        isRefusalLogged = false;
    }

    /** Logs the first refusal only, because the last will is offered again and again. */
    private void onRefused(String why) {
        if (!isRefusalLogged) {
            isRefusalLogged = true;
            log.warn("driver {} does not take the last will: {}", driver, why);
        }
    }

    /** Asks the process to give its last will back. A process that does not may have sent it. */
    void takeBack() {
        next = Optional.empty();
        if (isCurrentProcessReady()) {
            DriverRequest request = DriverRequest.of("nowill", this::takeBackAnswered);
            request.limits().add(ReplyDeadline.prompt(replyTimeout, false, System.nanoTime()));
            sendRequest.accept(request);
        }
    }

    private void takeBackAnswered(DriverMessage.Answer answer) {
        if (answer.ok()) {
            handedOver = false;
            acknowledged = false;
            log.info("driver {} has no last will any more", driver);
            node.accept(new Event.WillTakenBack(driver));
        } else if (isReady) {
            replaceProcess.accept("does not give the last will back: " + DriverMessage.shown(answer.rest()));
        }
    }
}
