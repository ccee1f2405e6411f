/** How an operator learns what is wrong: status, doctor, alerts, metrics and the web UI. */
@NullMarked
package flip.lab.e2e.monitoring;

import org.jspecify.annotations.NullMarked;
