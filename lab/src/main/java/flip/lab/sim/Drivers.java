package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import flip.lab.check.Checks;
import flip.lab.check.Holds;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import java.util.List;
import java.util.random.RandomGenerator;

/** All drivers of one host. Each holds the data of the systems that name it. */
final class Drivers {
    /** Names of the drivers, without that of jobs. The node treats the second as flip's own. */
    static final ImmutableList<String> NAMES = ImmutableList.of("hold", "ip_driver");

    private final ImmutableMap<String, Driver> all;

    /** The driver of jobs starts with its first run. So seeds without jobs do not depend on it. */
    private boolean hasJobs;

    Drivers(
            ServerId server,
            Simulation simulation,
            SimEnvironment simEnvironment,
            Checks checks,
            Holds holds,
            Clock clock,
            Scripts scripts,
            Driver.Agent agent) {
        ImmutableMap.Builder<String, Driver> made = ImmutableMap.builder();
        for (String name : Iterables.concat(NAMES, List.of(ResourceAgent.JOBS))) {
            made.put(name, new Driver(name, server, simulation, simEnvironment, checks, holds, clock, scripts, agent));
        }
        all = made.buildOrThrow();
    }

    List<Driver> all() {
        return all.values().asList().subList(0, hasJobs ? all.size() : NAMES.size());
    }

    /** Random driver. */
    Driver any(RandomGenerator random) {
        return all().get(random.nextInt(all().size()));
    }

    Driver of(String name) {
        Driver driver = all.get(name);
        if (driver == null) {
            throw new IllegalArgumentException("no driver is called " + name);
        }
        return driver;
    }

    // The agent.

    void agentStarts() {
        all().forEach(Driver::agentStarts);
    }

    void agentPauses(boolean counts) {
        all().forEach(driver -> driver.agentPauses(counts));
    }

    void agentResumes() {
        all().forEach(Driver::agentResumes);
    }

    void agentEnds() {
        all().forEach(Driver::agentEnds);
    }

    void crash() {
        all().forEach(Driver::crash);
    }

    /** The node has done a step. It knows what it was told, and the leases are renewed. */
    void stepped(Event event, Moment quorumLease) {
        if (event instanceof Event.DriverEnded gone) {
            of(gone.driver()).told();
        }
        all().forEach(driver -> driver.renew(quorumLease));
    }

    // What the node asks for.

    /** Hands a run to its driver. Returns whether it begins at once. */
    boolean run(Run run, ResourceAgent.Driver resourceAgent, Moment quorumLease) {
        if (resourceAgent.step() == Step.JOB && !hasJobs) {
            hasJobs = true;
            of(ResourceAgent.JOBS).agentStarts();
        }
        return of(resourceAgent.named()).run(run, quorumLease);
    }

    /** Cancels a run. Returns whether a driver had it and had not even begun. */
    boolean cancel(long run) {
        return all().stream().anyMatch(driver -> driver.cancel(run));
    }

    void ended() {
        all().forEach(Driver::ended);
    }

    void handOver(LastWillMessages lastWill) {
        of(lastWill.driver()).handOver(lastWill);
    }

    void takeBack(String name) {
        of(name).takeBack();
    }
}
