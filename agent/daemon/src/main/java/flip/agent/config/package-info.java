/**
 * Loads a configuration. It leads the text through {@code json}, {@code read}, {@code rules} and {@code host}, and
 * returns the types of {@code value}, or each problem with its position.
 */
@NullMarked
package flip.agent.config;

import org.jspecify.annotations.NullMarked;
