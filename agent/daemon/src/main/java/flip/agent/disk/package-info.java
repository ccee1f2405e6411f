/**
 * The disk: the file with the persistent state, the lock on its folder, and the thread that writes.
 *
 * <p>This package stores bytes, and knows nothing of their meaning.
 */
@NullMarked
package flip.agent.disk;

import org.jspecify.annotations.NullMarked;
