/**
 * The operating system: threads, processes, signals, file permissions, interfaces, IP addresses and host names. Also
 * the escaping of text for shells and terminals.
 */
@NullMarked
package flip.agent.os;

import org.jspecify.annotations.NullMarked;
