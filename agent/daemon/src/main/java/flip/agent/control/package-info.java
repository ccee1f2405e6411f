/** Implements the management API: status, commands, reloads of the file, and keys (docs/guides/changes.md). */
@NullMarked
package flip.agent.control;

import org.jspecify.annotations.NullMarked;
