/** Explains the command line: {@code flip help}, usage errors, the manual pages, and the completion for bash. */
@NullMarked
package flip.agent.cli.help;

import org.jspecify.annotations.NullMarked;
