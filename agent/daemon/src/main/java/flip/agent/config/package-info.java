/** The configuration file as typed values. Each problem in it is reported with its position. */
@NullMarked
package flip.agent.config;

import org.jspecify.annotations.NullMarked;
