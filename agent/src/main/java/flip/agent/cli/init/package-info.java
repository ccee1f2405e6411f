/**
 * The command that writes the configuration of a new cluster.
 *
 * <p>May use the core, {@code os}, {@code cli.common}, {@code config} and {@code config.json}.
 */
@NullMarked
package flip.agent.cli.init;

import org.jspecify.annotations.NullMarked;
