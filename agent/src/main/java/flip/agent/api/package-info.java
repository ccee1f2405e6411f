/**
 * The management API: its requests, answers and errors as records, and their JSON.
 *
 * <p>May use the core and {@code os}.
 */
@NullMarked
package flip.agent.api;

import org.jspecify.annotations.NullMarked;
