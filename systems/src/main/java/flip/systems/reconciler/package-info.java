/**
 * Acquires and releases data until this server matches the plan. Start with {@link flip.systems.reconciler.Reconciler}.
 */
@NullMarked
package flip.systems.reconciler;

import org.jspecify.annotations.NullMarked;
