/** Checks of a host and its configuration file, before and while an agent runs there. */
@NullMarked
package flip.agent.cli.doctor;

import org.jspecify.annotations.NullMarked;
