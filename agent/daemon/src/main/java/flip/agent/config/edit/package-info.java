/** Changes the text of a configuration, and says how two configurations differ. */
@NullMarked
package flip.agent.config.edit;

import org.jspecify.annotations.NullMarked;
