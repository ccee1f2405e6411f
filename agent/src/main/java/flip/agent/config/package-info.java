/**
 * The configuration file as typed values. Each problem in it is reported with its position.
 *
 * <p>May use the core, {@code os}, {@code api}, {@code config.address} and {@code config.json}.
 */
@NullMarked
package flip.agent.config;

import org.jspecify.annotations.NullMarked;
