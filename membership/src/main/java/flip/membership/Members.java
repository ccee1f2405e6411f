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

/** All other servers, and when each was reached. The votes of this server depend on that. */
final class Members {
    /**
     * Most times that one silence is extended. A voter that keeps stalling would otherwise never vote a lost server
     * down. Safety does not depend on this: the vote still waits for the grants.
     */
    private static final int MAX_EXTENSIONS = 2;

    private final ServerId self;

    /** Sorted by id, and hashed: each event looks up every member. */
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
    void add(Collection<ServerId> ids) {
        TreeMap<ServerId, Member> sorted = new TreeMap<>(members);
        for (ServerId id : ids) {
            if (!id.equals(self)) {
                sorted.computeIfAbsent(id, Member::new);
            }
        }
        if (sorted.size() > members.size()) {
            members.clear();
            members.putAll(sorted);
        }
    }

    /**
     * Adds a server that no configuration names. Anybody with the key can make up such servers. So their number is
     * limited to the size of a view.
     */
    void addUnlisted(ServerId id) {
        if (members.size() < View.MAX_SERVERS) {
            add(List.of(id));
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

    /** Subtracts a pause of this server from the silence of every member. */
    void paused(Moment now, Duration length) {
        extendedAt.add(now);
        restartedAt = restartedAt.plus(length);
        members.values().forEach(member -> member.paused(length));
    }

    /** Counts no silence before that moment. That matters for "down" and never for "up". */
    void restartSilence(Moment now, Moment from) {
        extendedAt.add(now);
        restartedAt = Moment.later(restartedAt, from);
    }

    /** Moment since which an identity with an incarnation has had no round trip. A vote for "down" depends on it. */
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
