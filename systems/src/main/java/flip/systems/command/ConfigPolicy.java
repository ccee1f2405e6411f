package flip.systems.command;

import flip.systems.catalog.ClusterSpec;
import java.util.Collection;

/**
 * Decides whether a configuration is proposed. The decision depends on the trigger, the version and the risks, and
 * never on earlier changes (docs/guides/deploy.md, "Which configuration wins").
 */
public final class ConfigPolicy {
    /** Reason why a configuration is offered. */
    public enum Trigger {
        /** An agent has started with the file, perhaps unattended. */
        START,
        /** An operator has reloaded the agent's file. */
        RELOAD,
        /** A command names the file, and nobody has accepted its risks. */
        APPLY,
        /** A command names the file, and the operator accepts its risks. */
        FORCE
    }

    /** Decision about a configuration. */
    public enum Verdict {
        PROPOSE,
        /** The version is not above the one in force. */
        NOT_NEWER,
        /** The configuration has a {@link Risk} that nobody has accepted. */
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
        return risks.stream().allMatch(it -> accepts(trigger, it)) ? Verdict.PROPOSE : Verdict.NEEDS_FORCE;
    }

    /** Returns whether a configuration with this risk may be proposed. */
    public static boolean accepts(Trigger trigger, Risk risk) {
        Risk.Category category = risk.kind().category();
        return switch (trigger) {
            case FORCE -> true;
            case APPLY -> false;
            // Users who come from vippy remove an address by raising the version and reloading.
            case RELOAD -> category != Risk.Category.WEAKER_PROTECTION;
            // A missing setting suggests an outdated file, but a start only takes one with a higher version.
            case START -> category == Risk.Category.REMOVED_SETTING;
        };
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
