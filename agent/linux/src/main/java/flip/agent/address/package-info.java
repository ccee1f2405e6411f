/**
 * The grammar of an address and its config. The check of {@code flip.json}, the importers and the helper all read it
 * here. Nothing in this package looks at the host.
 */
@NullMarked
package flip.agent.address;

import org.jspecify.annotations.NullMarked;
