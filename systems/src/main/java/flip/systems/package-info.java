/** The node, which joins the membership, the reconciler and the status. Pure, like all packages below it. */
@NullMarked
package flip.systems;

import org.jspecify.annotations.NullMarked;
