/**
 * Changes of a running cluster: commands, files that are read again, and keys
 * (docs/guides/changes.md).
 */
@NullMarked
package flip.agent.orders;

import org.jspecify.annotations.NullMarked;
