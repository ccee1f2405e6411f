/**
 * Implements the management API: status, commands, reloads of the file, and keys (docs/guides/changes.md).
 *
 * <p>May use the core, {@code os}, {@code runtime}, {@code api}, {@code config}, {@code config.json}, {@code disk},
 * {@code driver}, {@code dump}, {@code metrics}, {@code net}, {@code script} and {@code telemetry}.
 */
@NullMarked
package flip.agent.control;

import org.jspecify.annotations.NullMarked;
