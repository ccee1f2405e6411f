/** Commands that change a running cluster, or explain it (docs/guides/changes.md). */
@NullMarked
package flip.agent.cli.cluster;

import org.jspecify.annotations.NullMarked;
