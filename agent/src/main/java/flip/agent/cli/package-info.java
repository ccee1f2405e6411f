/**
 * The operator's commands.
 *
 * <p>May use the core, and the packages that also work without a running agent: never {@code runtime}, {@code control}
 * or {@code http}.
 */
@NullMarked
package flip.agent.cli;

import org.jspecify.annotations.NullMarked;
