/** An agent whose own host lets it down: its disk, its memory, its scripts or its setup. */
@NullMarked
package flip.lab.e2e.host;

import org.jspecify.annotations.NullMarked;
