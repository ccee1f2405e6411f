/**
 * The helper: a second process from the same jar, which must outlive a killed or hung agent. It loads no Netty, picocli
 * or logging library, so it starts fast and stays small.
 */
@NullMarked
package flip.agent.helper;

import org.jspecify.annotations.NullMarked;
