/**
 * The demo: three servers on this machine, and faults to try.
 *
 * <p>May use the core, {@code os}, {@code cli.common}, {@code cli.init}, {@code api}, {@code config}, {@code dump},
 * {@code kernel} and {@code net}.
 */
@NullMarked
package flip.agent.cli.demo;

import org.jspecify.annotations.NullMarked;
