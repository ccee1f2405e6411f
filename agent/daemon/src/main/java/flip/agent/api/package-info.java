/** The management API: its requests, answers and errors as records, and their JSON. */
@NullMarked
package flip.agent.api;

import org.jspecify.annotations.NullMarked;
