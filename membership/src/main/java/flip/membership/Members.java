package flip.membership;

import com.google.common.collect.EvictingQueue;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;

/** All other servers, and how long each has been silent, which decides whether this server votes it down. */
final class Members {
    /**
     * Most times that a silent member gets more time because this server has stalled or was cut off. Without the limit,
     * a voter that keeps stalling would never vote a lost server down. Safety does not depend on it, because the vote
     * still waits for the grants.
     */
    private static final int MAX_EXTENSIONS = 2;

    private final ServerId self;

    /** Kept in the order of the ids, but in a hash map, because each event looks up every member. */
    private final LinkedHashMap<ServerId, Member> members = new LinkedHashMap<>();

    private final Moment startedAt;
    private Moment restartedAt;

    /** When the members last got more time to answer, oldest first. */
    private final Queue<Moment> extendedAt = EvictingQueue.create(MAX_EXTENSIONS + 1);

    Members(ServerId self, Moment now) {
        this.self = self;
        this.startedAt = now;
        this.restartedAt = now;
    }

    /** Adds servers. Known ones keep their entries. */
    void add(Moment now, Collection<ServerId> ids) {
        TreeMap<ServerId, Member> sorted = new TreeMap<>(members);
        for (ServerId id : ids) {
            if (!id.equals(self)) {
                sorted.computeIfAbsent(id, it -> new Member(it, now));
            }
        }
        if (sorted.size() > members.size()) {
            members.clear();
            members.putAll(sorted);
        }
    }

    /**
     * Adds a server that no configuration names. Anybody with the key can make up such servers, so their number is
     * limited to what a view can hold.
     */
    void addUnlisted(Moment now, ServerId id) {
        if (members.size() < View.MAX_SERVERS) {
            add(now, List.of(id));
        }
    }

    Optional<Member> find(ServerId id) {
        return Optional.ofNullable(members.get(id));
    }

    /** All members, sorted by id. */
    Collection<Member> all() {
        return members.values();
    }

    /** Finds an identity of a server; {@link MemberIdentity#NONE} when it is unknown. */
    MemberIdentity identity(ServerId id, long identity) {
        Member member = members.get(id);
        return member == null ? MemberIdentity.NONE : member.identity(identity);
    }

    /** Latest proven identity of a server; {@link MemberIdentity#NONE} before. */
    MemberIdentity current(ServerId id) {
        Member member = members.get(id);
        return member == null ? MemberIdentity.NONE : member.current();
    }

    /** Subtracts a stall of this server from the silence of every member. */
    void paused(Moment now, Duration length) {
        extendedAt.add(now);
        restartedAt = restartedAt.plus(length);
        members.values().forEach(member -> member.paused(length));
    }

    /**
     * Lets every member's silence count only from that moment. This delays votes for "down", but does not make a member
     * count as reached.
     */
    void restartSilence(Moment now, Moment from) {
        extendedAt.add(now);
        restartedAt = Moment.later(restartedAt, from);
    }

    /**
     * Returns since when that identity counts as silent, which decides the vote for "down". Round trips in which it had
     * no incarnation do not count, because it cannot hold data then.
     */
    Moment silentSince(ServerId id, long identity) {
        return silentSince(identity(id, identity));
    }

    Moment silentSince(MemberIdentity identity) {
        Moment since = Moment.later(identity.activeReachedAt(), restartedAt);
        boolean isOverdue =
                extendedAt.size() > MAX_EXTENSIONS && identity.reachedAt().isBefore(extendedAt.element());
        return isOverdue ? Moment.earlier(since, Moment.later(identity.reachedAt(), startedAt)) : since;
    }
}
