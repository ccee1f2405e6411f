/**
 * The script helper: a second process that runs the {@code alive} and {@code down} scripts of systems with
 * {@code "no_quorum_policy": "stop"}, so that {@code down} starts at the end of the lease even if the agent hangs or
 * has died. {@link ScriptSupervisor} is the agent's side, and {@link ScriptHelperMain} the helper's. What both decide
 * is in {@code flip.systems.scripts}, where the simulator can run it.
 */
@NullMarked
package flip.agent.helper.scripts;

import org.jspecify.annotations.NullMarked;
