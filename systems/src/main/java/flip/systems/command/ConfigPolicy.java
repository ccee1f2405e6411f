package flip.systems.command;

import flip.systems.catalog.ClusterSpec;
import java.util.Collection;

/**
 * Decides whether a configuration is proposed. Its effect decides, and never where it comes from or who has changed
 * what before (docs/guides/deploy.md, "Which configuration wins").
 */
public final class ConfigPolicy {
    /** Why a configuration is offered. */
    public enum Trigger {
        /** An agent has started with it. Nobody may be watching. */
        START,
        /** An operator has had the agent read its file again. */
        RELOAD,
        /** A command names it, and nobody has accepted its risks. */
        APPLY,
        /** A command names it, and the operator accepts its risks. */
        FORCE
    }

    /** What becomes of a configuration. */
    public enum Verdict {
        PROPOSE,
        /** Its version is not above the one in force. */
        NOT_NEWER,
        /** It has a {@link Risk} that nobody has accepted. */
        NEEDS_FORCE
    }

    private ConfigPolicy() {}

    /**
     * Decides about a configuration.
     *
     * @param risks of the change from {@code inForce} to {@code next}
     */
    public static Verdict decide(Trigger trigger, ClusterSpec inForce, ClusterSpec next, Collection<Risk> risks) {
        if ((trigger == Trigger.START || trigger == Trigger.RELOAD) && !isNewer(next, inForce)) {
            return Verdict.NOT_NEWER;
        }
        // vippy's users remove an address by a higher version and a reload.
        boolean acceptsRisks = trigger == Trigger.RELOAD || trigger == Trigger.FORCE;
        return acceptsRisks || risks.isEmpty() ? Verdict.PROPOSE : Verdict.NEEDS_FORCE;
    }

    /** Returns whether a file has a higher {@code version} than the configuration in force. */
    public static boolean isNewer(ClusterSpec file, ClusterSpec inForce) {
        return version(file) > version(inForce);
    }

    /** Version under which a configuration comes into force. Each change raises it, so that no old file is newer. */
    public static long nextVersion(ClusterSpec inForce, ClusterSpec next) {
        return Math.max(version(inForce) + 1, version(next));
    }

    private static long version(ClusterSpec spec) {
        return spec.configuration().file().version();
    }
}
