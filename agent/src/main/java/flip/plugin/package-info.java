/**
 * The interface of plugins (docs/reference/plugins.md).
 *
 * <p>May use only the JDK.
 */
@NullMarked
package flip.plugin;

import org.jspecify.annotations.NullMarked;
