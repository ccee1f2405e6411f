/**
 * Checks of a host, before and while an agent runs there.
 *
 * <p>May use the core, {@code os}, {@code cli.common}, {@code api}, {@code kernel}, {@code helper.jobs},
 * {@code config}, {@code config.json}, {@code net} and {@code script}.
 */
@NullMarked
package flip.agent.cli.doctor;

import org.jspecify.annotations.NullMarked;
