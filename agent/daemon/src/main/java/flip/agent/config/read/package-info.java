/**
 * The readers, which turn JSON into typed values. They apply the defaults, and refuse a value that is wrong by itself.
 */
@NullMarked
package flip.agent.config.read;

import org.jspecify.annotations.NullMarked;
