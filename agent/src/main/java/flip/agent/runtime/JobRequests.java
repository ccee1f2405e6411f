package flip.agent.runtime;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.systems.Run;
import flip.systems.catalog.Supervision;
import java.nio.file.Path;
import java.time.Duration;

/** Makes the requests for the driver of jobs (scripts/lib/Flip/Jobs.pm). */
final class JobRequests {
    /** Time for a killed job to end. Only after that does its driver count as hung. */
    private static final Duration KILL_MARGIN = Duration.ofSeconds(3);

    private JobRequests() {}

    /** The request that starts a job with this file. */
    static Run alive(Run run, Path file, Supervision job) {
        JsonArray command = new JsonArray();
        command.add(file.toString());
        job.run().arguments().forEach(command::add);
        JsonObject environment = new JsonObject();
        run.environment().forEach(environment::addProperty);
        JsonObject json = new JsonObject();
        json.add("command", command);
        json.add("environment", environment);
        json.addProperty("restart", job.restart());
        json.addProperty("grace", run.limit().toMillis());
        return with(run, json.toString());
    }

    /** The request that ends a job. */
    static Run down(Run run) {
        return with(run, "{}");
    }

    private static Run with(Run run, String json) {
        Duration limit = run.limit().plus(KILL_MARGIN);
        return new Run(
                run.id(),
                run.system(),
                run.datum(),
                run.verb(),
                run.resourceAgent(),
                json,
                run.environment(),
                limit,
                run.answerLimit().equals(run.limit()) ? limit : run.answerLimit());
    }
}
