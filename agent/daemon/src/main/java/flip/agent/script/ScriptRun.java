package flip.agent.script;

import flip.systems.catalog.RunAs;
import flip.systems.reconciler.ScriptEnvironment;
import flip.systems.scripts.Script;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Request to run a script.
 *
 * @param id number by which the caller can cancel the run; unique among runs that have not ended
 * @param script name to search in the script folders, or an absolute path
 * @param environment variables that are added to those of the agent
 * @param timeLimit limit, counted from the start of the process
 * @param releases whether the run releases something; such a run does not wait for runs that do not
 * @param leaseLeft returns the rest of the lease under which the run may start. It is called right before the start, on
 *     another thread, because the lease may have been renewed or have ended since the request (I4)
 * @param user user of the script, if it is not that of the agent. Such a script starts in the root folder
 * @param input standard input of the script. It should fit into a pipe, which has 64 KiB
 */
public record ScriptRun(
        long id,
        String script,
        List<String> arguments,
        Map<String, String> environment,
        Path workingDirectory,
        Duration timeLimit,
        boolean releases,
        Supplier<Duration> leaseLeft,
        Optional<RunAs> user,
        String input)
        implements Script<ScriptRun> {
    /** Lease of a run that needs none. */
    public static final Supplier<Duration> NO_LEASE = () -> Duration.ofNanos(Long.MAX_VALUE);

    public ScriptRun {
        arguments = List.copyOf(arguments);
        environment = Map.copyOf(environment);
        if (timeLimit.isNegative() || timeLimit.isZero()) {
            throw new IllegalArgumentException("the time limit of a script must be more than 0, not " + timeLimit);
        }
    }

    /** Makes a request to run a script without input. */
    public ScriptRun(
            long id,
            String script,
            List<String> arguments,
            Map<String, String> environment,
            Path workingDirectory,
            Duration timeLimit,
            boolean releases,
            Supplier<Duration> leaseLeft,
            Optional<RunAs> user) {
        this(id, script, arguments, environment, workingDirectory, timeLimit, releases, leaseLeft, user, "");
    }

    /** Makes a request to run a script as the user of the agent. */
    public ScriptRun(
            long id,
            String script,
            List<String> arguments,
            Map<String, String> environment,
            Path workingDirectory,
            Duration timeLimit,
            boolean releases,
            Supplier<Duration> leaseLeft) {
        this(id, script, arguments, environment, workingDirectory, timeLimit, releases, leaseLeft, Optional.empty());
    }

    @Override
    public ScriptRun withId(long otherId) {
        return with(otherId, leaseLeft);
    }

    /** Returns this run with another id and lease. */
    public ScriptRun with(long otherId, Supplier<Duration> otherLease) {
        return new ScriptRun(
                otherId,
                script,
                arguments,
                environment,
                workingDirectory,
                timeLimit,
                releases,
                otherLease,
                user,
                input);
    }

    /** Returns whether the other run is the same command for the same entry of the same system. */
    boolean isRepeatedBy(ScriptRun other) {
        return script.equals(other.script)
                && arguments.equals(other.arguments)
                && user.equals(other.user)
                && Stream.of(ScriptEnvironment.SYSTEM, "FLIP_DATUM")
                        .allMatch(name -> Objects.equals(environment.get(name), other.environment.get(name)));
    }
}
