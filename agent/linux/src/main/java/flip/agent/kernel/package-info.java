/**
 * The interfaces of Linux that the JDK lacks: system calls through JNA, and typed netlink. Constants have the names of
 * the kernel's headers. Nothing here decides or logs.
 */
@NullMarked
package flip.agent.kernel;

import org.jspecify.annotations.NullMarked;
