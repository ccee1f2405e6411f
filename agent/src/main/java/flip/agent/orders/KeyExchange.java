package flip.agent.orders;

import static flip.agent.admin.ShellWords.flip;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Asks other servers for their secrets, and answers such questions. */
final class KeyExchange {
    /** Longest wait for all servers. Questions are repeated meanwhile, as packets may be lost. */
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private static final Duration REPEAT = Duration.ofMillis(100);

    /**
     * Most answers to one question. A server asks no more often, but a stranger could replay it.
     */
    private static final long MOST_ANSWERS = PATIENCE.dividedBy(REPEAT) + 1;

    /** Most questions whose answers are counted. A rotation asks fewer than ten. */
    private static final int MOST_QUESTIONS = 1024;

    private final ServerId self;
    private final ClusterAccess cluster;
    private final Supplier<List<String>> secrets;

    /** Answers to each open question, by its nonce. So a recorded answer counts for nothing. */
    private final Map<Long, Map<ServerId, List<String>>> questions = new ConcurrentHashMap<>();

    /** Number of answers that this server gave, by nonce, the oldest first. */
    private final Multiset<Long> answered = LinkedHashMultiset.create();

    KeyExchange(ServerId self, ClusterAccess cluster, Supplier<List<String>> secrets) {
        this.self = self;
        this.cluster = cluster;
        this.secrets = secrets;
    }

    /** Takes a message about keys, and returns the answer. Only on the event loop. */
    Optional<Message.Body> received(ServerId from, Message.Body body) {
        if (body instanceof Message.KeysWanted wanted && mayAnswer(wanted.nonce())) {
            return Optional.of(
                    new Message.KeysOffered(wanted.nonce(), ImmutableList.copyOf(secrets.get())));
        }
        if (body instanceof Message.KeysOffered offer && !offer.secrets().isEmpty()) {
            Optional.ofNullable(questions.get(offer.nonce()))
                    .ifPresent(answers -> answers.put(from, offer.secrets()));
        }
        return Optional.empty();
    }

    private boolean mayAnswer(long nonce) {
        int before = answered.count(nonce);
        if (before < MOST_ANSWERS) {
            answered.add(nonce);
        }
        if (answered.elementSet().size() > MOST_QUESTIONS) {
            answered.setCount(answered.iterator().next(), 0);
        }
        return before < MOST_ANSWERS;
    }

    /**
     * Asks servers for their secrets until each has given a good answer, or the time is over.
     * Returns the latest answers.
     */
    Map<ServerId, List<String>> ask(
            Set<ServerId> servers, Predicate<Map<ServerId, List<String>>> isEnough) {
        long nonce = new SecureRandom().nextLong();
        Map<ServerId, List<String>> answers = new ConcurrentHashMap<>();
        questions.put(nonce, answers);
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        try {
            while (true) {
                answers.put(self, secrets.get());
                if (isEnough.test(answers) || System.nanoTime() - deadline > 0) {
                    return new TreeMap<>(answers);
                }
                servers.stream()
                        .filter(it -> !it.equals(self))
                        .forEach(it -> cluster.send(it, new Message.KeysWanted(nonce)));
                Uninterruptibles.sleepUninterruptibly(REPEAT);
            }
        } finally {
            questions.remove(nonce);
        }
    }
}
