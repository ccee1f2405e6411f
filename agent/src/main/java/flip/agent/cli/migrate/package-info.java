/**
 * The command {@code flip import}.
 *
 * <p>May use the core, {@code os}, {@code cli.common}, {@code config}, {@code config.address}, {@code config.json} and
 * {@code dump}.
 */
@NullMarked
package flip.agent.cli.migrate;

import org.jspecify.annotations.NullMarked;
