package flip.plugin;

import java.util.List;
import java.util.Optional;

/**
 * Code of your own that runs in the agent. A plugin implements one or more of the nested interfaces, and is found by
 * {@link java.util.ServiceLoader} under this one.
 *
 * <p>Each call has a thread of its own, and a time limit. A check that throws or hangs has failed. A listener that
 * throws is switched off until the agent restarts. A call that exceeds the limit is interrupted, and its plugin is
 * switched off until the call returns.
 */
public interface Plugin {
    /** Name in the configuration: letters, digits, underscores and hyphens. */
    String name();

    /**
     * Called once, before any check or event. It has 10 s, and the agent's start waits for it. A plugin that throws or
     * is late is switched off.
     *
     * @param context may be kept, and used from any thread
     */
    default void start(Context context) throws Exception {}

    /**
     * Called after a successful start, when this server has released its data. It has 10 s. An agent that is killed, or
     * ends at once, does not call it.
     */
    default void stop() throws Exception {}

    /** Read access to the agent. Both answers are empty during {@link #start}. */
    interface Context {
        /** The JSON of {@code flip status --json}. */
        Optional<String> status();

        /** The JSON of {@code flip config}, which has no key. Empty until this server has joined a cluster. */
        Optional<String> configuration();
    }

    /** Health check, configured as {@code {"plugin": "NAME"}}. */
    interface Check extends Plugin {
        /** Returns why this server cannot serve the system, in one line; empty if it can. */
        Optional<String> failure(String system);
    }

    /** Listener, which needs no configuration. Its calls come in order, and have 10 s each. */
    interface Listener extends Plugin {
        /** A quorum gave a datum to these servers. */
        void assigned(String system, String datum, List<String> owners, List<String> previous);

        /** This server has acquired a datum, or has released it. */
        void happened(String system, String datum, boolean held);
    }
}
