package flip.agent.helper.watch;

import flip.agent.helper.io.LineChannel;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides when the watch gives up an address in the place of an agent that hangs.
 *
 * <p>A hung agent cannot run {@code ip_down}, so its address would stay here after another server has taken it over.
 * The watch therefore does what {@code "conflict": "yield"} would have made the agent do, but only when three things
 * are true. The lease is over, because until then this server is the owner whatever others claim (R15). Another host
 * has claimed the address since, because otherwise the address might end up on no server. And the agent has not
 * answered a {@code ping}, because an agent that works decides for itself.
 *
 * <p>The first {@code ping} goes out as soon as the lease ends. The other servers wait for {@code guard} after that, so
 * the answer is usually overdue by the time that the successor announces the address.
 */
final class AddressYielder {
    /** Also covers a last renewal that the agent had received, but had not passed on when it began to hang. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(250);

    private final LineChannel channel;

    /** Names of the addresses that the agent allows the watch to give up. */
    private final Set<String> allowed = new HashSet<>();

    /** The MAC of the latest rival of each address, since the lease ended and the agent last answered. */
    private final Map<String, String> claims = new TreeMap<>();

    private Moment leaseEnd = Moment.NEVER;

    /** When to ask the agent; FOREVER if there is no reason to ask. */
    private Moment pingAt = Moment.FOREVER;

    /** When the agent counts as hung; FOREVER while it owes no answer. */
    private Moment answerDue = Moment.FOREVER;

    AddressYielder(LineChannel channel) {
        this.channel = channel;
    }

    void add(String name) {
        allowed.add(name);
    }

    void remove(String name) {
        allowed.remove(name);
        claims.remove(name);
    }

    void onRenewed(Moment newLeaseEnd) {
        onAnswer();
        leaseEnd = newLeaseEnd;
        pingAt = newLeaseEnd;
    }

    /** Leaves the claims so far to the agent, which has been told of them as well. */
    void onAnswer() {
        claims.clear();
        answerDue = Moment.FOREVER;
    }

    void onClaim(Moment now, String name, String mac) {
        if (allowed.contains(name) && !leaseEnd.isAfter(now)) {
            claims.put(name, mac);
            if (answerDue.equals(Moment.FOREVER)) {
                pingAt = now;
            }
        }
    }

    Moment nextDue() {
        if (allowed.isEmpty()) {
            return Moment.FOREVER;
        }
        return claims.isEmpty() ? pingAt : Moment.earlier(pingAt, answerDue);
    }

    /** Asks the agent if that is due. Returns the addresses to give up now, each with the MAC of its rival. */
    @SuppressWarnings("MixedMutabilityReturnType")
    Map<String, String> runDue(Moment now) {
        if (nextDue().isAfter(now)) {
            return Map.of();
        }
        if (!pingAt.isAfter(now)) {
            channel.send("ping");
            pingAt = Moment.FOREVER;
            answerDue = now.plus(ANSWER_TIMEOUT);
            return Map.of();
        }
        Map<String, String> due = new TreeMap<>(claims);
        claims.clear();
        return due;
    }
}
