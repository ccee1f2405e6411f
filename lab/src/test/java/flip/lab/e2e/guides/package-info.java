/** The commands of the README and the guides, run as a reader would run them. */
@NullMarked
package flip.lab.e2e.guides;

import org.jspecify.annotations.NullMarked;
