/** Decisions about an operator's changes: which file counts, how a drain proceeds, and when an order ends. */
@NullMarked
package flip.systems.command;

import org.jspecify.annotations.NullMarked;
