/**
 * The driver of jobs, which also guards the command of {@code flip elect}. Start with {@code JobSupervisor}.
 * {@code JobProcesses} says how all processes of a job are found.
 */
@NullMarked
package flip.agent.helper.jobs;

import org.jspecify.annotations.NullMarked;
