/** Addresses on a network that works against them: conflicts, dead ports, NAT and missing interfaces. */
@NullMarked
package flip.lab.e2e.network;

import org.jspecify.annotations.NullMarked;
