/** Values that pass between the node and its world: events, runs and their outcomes. */
@NullMarked
package flip.systems.event;

import org.jspecify.annotations.NullMarked;
