package flip.systems;

import com.google.common.base.Ascii;
import flip.systems.placement.PlacedGroup;

/**
 * A new state of this server for one group, which the hook {@code notify} is told.
 *
 * @param placed the group; as it was last planned, if the configuration no longer has it
 * @param epoch epoch of the plan in force
 */
public record StateChange(PlacedGroup placed, State state, long epoch) {
    /** What a server is for a group. The states match keepalived's MASTER, BACKUP, FAULT and STOP. */
    public enum State {
        /** It has acquired all data of the group, and has not released all of them since. */
        OWNER,
        /** It could take the group over. */
        STANDBY,
        /** It could not: a check, its host or a step fails, or it is cut off. */
        UNFIT,
        /** Its agent stops, or the group is no longer configured for it. */
        STOPPED;

        /** Value of the variable {@link ScriptEnvironment#STATE}. */
        public String word() {
            return Ascii.toLowerCase(name());
        }
    }

    @Override
    public String toString() {
        return placed + " " + state.word();
    }
}
