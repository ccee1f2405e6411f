/** The demo: three servers on this machine, and faults to try. */
@NullMarked
package flip.agent.cli.demo;

import org.jspecify.annotations.NullMarked;
