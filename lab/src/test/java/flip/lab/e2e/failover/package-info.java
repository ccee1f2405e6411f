/** Who holds an address when servers, processes and links fail and return. */
@NullMarked
package flip.lab.e2e.failover;

import org.jspecify.annotations.NullMarked;
