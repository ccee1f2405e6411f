/** The request of an http check, and the process that makes it for https. The agent judges the status. */
@NullMarked
package flip.agent.helper.https;

import org.jspecify.annotations.NullMarked;
