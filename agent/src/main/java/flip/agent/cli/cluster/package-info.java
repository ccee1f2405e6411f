/**
 * Commands that change a running cluster, or explain it (docs/guides/changes.md).
 *
 * <p>May use the core, {@code os}, {@code cli.common}, {@code api}, {@code config}, {@code config.json} and
 * {@code script}.
 */
@NullMarked
package flip.agent.cli.cluster;

import org.jspecify.annotations.NullMarked;
