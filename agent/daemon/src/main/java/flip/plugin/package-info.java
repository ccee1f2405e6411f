/** The interface of plugins (docs/reference/plugins.md). */
@NullMarked
package flip.plugin;

import org.jspecify.annotations.NullMarked;
