/** The interface of plugins (docs/plugins.md). */
@NullMarked
package flip.plugin;

import org.jspecify.annotations.NullMarked;
