package flip.agent.control.keys;

import static flip.agent.os.ShellQuoting.flip;

import com.google.common.collect.ImmutableList;
import flip.agent.api.AgentUnavailableException;
import flip.agent.runtime.ClusterAccess;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Asks other servers for their secrets, and answers such questions. */
public final class KeyExchange {
    /** Longest wait for all servers. Questions are repeated meanwhile, as packets may be lost. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** Most questions that are remembered as answered. A command asks 40 at most. */
    private static final int MAX_QUESTIONS = 4096;

    private record Answer(ServerId server, List<String> secrets) {}

    private final ServerId self;
    private final ClusterAccess cluster;
    private final Duration timeout;
    private final Supplier<List<String>> secrets;

    /** Answers to each open question, by its nonce. So a replayed answer to an earlier question is ignored. */
    private final Map<Long, BlockingQueue<Answer>> questions = new ConcurrentHashMap<>();

    /** Nonces of the questions that this server has answered, the oldest first. */
    private final Set<Long> answered = new LinkedHashSet<>();

    public KeyExchange(ServerId self, ClusterAccess cluster, Supplier<List<String>> secrets, Duration timeout) {
        this.self = self;
        this.cluster = cluster;
        this.secrets = secrets;
        this.timeout = timeout;
    }

    /** Takes a message about keys, and returns the answer. Only on the event loop. */
    public Optional<Message.Body> received(ServerId from, Message.Body body) {
        if (body instanceof Message.KeysWanted wanted && mayAnswer(wanted.nonce())) {
            return Optional.of(new Message.KeysOffered(wanted.nonce(), ImmutableList.copyOf(secrets.get())));
        }
        if (body instanceof Message.KeysOffered offer && !offer.secrets().isEmpty()) {
            Optional.ofNullable(questions.get(offer.nonce()))
                    .ifPresent(answers -> answers.offer(new Answer(from, offer.secrets())));
        }
        return Optional.empty();
    }

    /** A stranger may replay a question, so each is answered once. */
    private boolean mayAnswer(long nonce) {
        boolean isNew = answered.add(nonce);
        if (answered.size() > MAX_QUESTIONS) {
            answered.remove(answered.iterator().next());
        }
        return isNew;
    }

    /**
     * Asks servers for their secrets until each has given a good answer, or the time is over. Returns the latest
     * answers.
     */
    Map<ServerId, List<String>> ask(Set<ServerId> servers, Predicate<Map<ServerId, List<String>>> isEnough) {
        SecureRandom random = new SecureRandom();
        Map<ServerId, List<String>> answers = new TreeMap<>();
        // A stranger may replay answers. One that finds no room is asked for again.
        BlockingQueue<Answer> arrivals = new ArrayBlockingQueue<>(2 * servers.size() + 1);
        List<Long> nonces = new ArrayList<>();
        long askAt = System.nanoTime();
        long deadline = askAt + timeout.toNanos();
        try {
            while (true) {
                answers.put(self, secrets.get());
                long now = System.nanoTime();
                if (isEnough.test(answers) || now - deadline > 0) {
                    return answers;
                }
                if (now - askAt >= 0) {
                    askAt = now + RETRY_DELAY.toNanos();
                    long nonce = random.nextLong();
                    nonces.add(nonce);
                    questions.put(nonce, arrivals);
                    servers.stream()
                            .filter(it -> !it.equals(self))
                            .forEach(it -> cluster.send(it, new Message.KeysWanted(nonce)));
                }
                Answer answer = arrivals.poll(askAt - now, TimeUnit.NANOSECONDS);
                if (answer != null) {
                    answers.put(answer.server(), answer.secrets());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentUnavailableException("the agent is ending", e);
        } finally {
            nonces.forEach(questions::remove);
        }
    }
}
