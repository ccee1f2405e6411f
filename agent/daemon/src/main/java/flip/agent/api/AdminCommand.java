package flip.agent.api;

import com.google.gson.annotations.SerializedName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an operator asks of the cluster. A text that was not given is empty. A {@code duration} is written as in the
 * configuration, such as 10m. {@link Selection} reads {@code system} and {@code datum}.
 */
public sealed interface AdminCommand {
    /** A command that only decides where data are. The admin token may give it over TCP. */
    sealed interface Order extends AdminCommand {}

    /** A step of a key rotation. */
    sealed interface KeyChange extends AdminCommand {
        /** Servers that the step may cut off. */
        List<String> without();
    }

    /**
     * Empties a server, or keeps only a system or a datum away from it.
     *
     * @param forReboot whether it asks for the turn of this agent's own server to reboot
     */
    record Drain(
            String server,
            String system,
            String datum,
            boolean atOnce,
            boolean forReboot,
            @SerializedName("for") String duration,
            String reason)
            implements Order {
        /** Returns whether the server is to hold nothing at all. */
        public boolean isWhole() {
            return system.isEmpty() && datum.isEmpty();
        }
    }

    /** Ends a drain, also one that is under way. With a system, it ends all drains of that system and its data. */
    record Undrain(String server, String system, String datum) implements Order {}

    /** Keeps a datum on a server. */
    record Move(
            String system,
            String datum,
            String server,
            @SerializedName("for") String duration,
            String reason) implements Order {}

    /** Sends data home. */
    record Failback(String system, String datum) implements Order {}

    /** Keeps a datum, with its group, off all servers. */
    record Disable(
            String system,
            String datum,
            @SerializedName("for") String duration,
            String reason) implements Order {}

    /** Ends a {@link Disable}. */
    record Enable(String system, String datum) implements Order {}

    /** Stops all scripts and failovers. */
    record Pause(@SerializedName("for") String duration, String reason) implements Order {}

    /** Ends the pause. */
    record Resume() implements Order {}

    /** Moves a datum to its stand-in and back. Only a dry run may lack the datum. */
    record Drill(String system, String datum) implements Order {}

    /**
     * Replaces the configuration with this text.
     *
     * @param force whether it may make a change that has a {@code Risk}, such as removing an address or a check
     */
    record Apply(String configuration, boolean force) implements AdminCommand {}

    /**
     * Tells the agent that something has stopped on its server, although its {@code down} script fails.
     *
     * @param data names of data or systems
     */
    record ConfirmStopped(List<String> data) implements AdminCommand {}

    /** Has the agent read its own file again. */
    record Reload() implements AdminCommand {}

    /**
     * Adds a server. Without systems it carries all, unless it is an arbiter.
     *
     * @param weight its share of the data; null for the default, so that the request lacks the field
     */
    record AddServer(
            String server,
            String address,
            List<String> systems,
            boolean arbiter,
            boolean noVote,
            @Nullable Long weight) implements AdminCommand {}

    /** Removes a server. */
    record RemoveServer(String server) implements AdminCommand {}

    /** Adds data to a system. Without one, that is the only system that fits. */
    record AddData(String system, List<String> data) implements AdminCommand {}

    /** Removes data from a system. Without one, that is the system that has them. */
    record RemoveData(String system, List<String> data) implements AdminCommand {}

    /**
     * Has all servers accept one more key.
     *
     * @param secret the key itself; empty for a random one
     */
    record AddKey(String secret) implements KeyChange {
        @Override
        public String toString() {
            return "AddKey"; // Never the secret.
        }

        @Override
        public List<String> without() {
            return List.of();
        }
    }

    /** Has all servers encrypt with a key. */
    record UseKey(String key, List<String> without) implements KeyChange {}

    /** Has all servers forget a key. */
    record RemoveKey(String key, List<String> without) implements KeyChange {}
}
