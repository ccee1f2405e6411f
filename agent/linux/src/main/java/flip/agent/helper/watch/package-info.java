/**
 * The address watch (docs/reference/watch.md). Start with {@link flip.agent.helper.watch.Watch}. All of it runs on one
 * thread. Whatever other hosts can make it remember has a bound.
 */
@NullMarked
package flip.agent.helper.watch;

import org.jspecify.annotations.NullMarked;
