package flip.lab.run;

import flip.lab.check.Violation;
import flip.lab.sim.Fault;
import flip.lab.sim.LargeCrash;
import flip.lab.sim.Report;
import flip.lab.sim.Seed;
import flip.lab.sim.Storm;
import flip.lab.sim.Storm.Disturbance;
import flip.lab.sim.Swarm;
import java.io.PrintStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Command {@code bin/sim}: runs many seeds, or replays one in words. The exit code is 1 after a violation. */
public final class Sim {
    private static final int MAX_LENGTH = 600;

    private final PrintStream out;
    private final SimOptions simOptions;

    private Sim(PrintStream out, SimOptions simOptions) {
        this.out = out;
        this.simOptions = simOptions;
    }

    /** Runs what the command line asks for. */
    public static void main(String[] arguments) throws InterruptedException {
        SimOptions simOptions;
        try {
            simOptions = SimOptions.read(arguments);
        } catch (ParameterException e) {
            System.err.println(e.getMessage());
            e.getCommandLine().usage(System.err);
            System.exit(2);
            return;
        }
        if (simOptions.help()) {
            CommandLine.usage(simOptions, System.out);
            return;
        }
        Sim sim = new Sim(System.out, simOptions);
        System.exit(sim.holds() ? 0 : 1);
    }

    private boolean holds() throws InterruptedException {
        if (simOptions.seed().isPresent()) {
            return replay();
        }
        if (!simOptions.crash().isEmpty()) {
            return survivesCrash(simOptions.crash().get(0), simOptions.crash().get(1));
        }
        if (simOptions.storm().isPresent()) {
            return calmsDown(simOptions.storm().get());
        }
        return simOptions.length().isPresent() ? soak(simOptions.length().get()) : search();
    }

    private boolean replay() {
        long seed = simOptions.seed().orElseThrow();
        Swarm swarm = simOptions.minimise() ? minimised(seed) : simOptions.swarm();
        Report report = Seed.replay(seed, swarm, out::println, simOptions.messages());
        line(report);
        out.println(Totals.outages(List.of(report)));
        return report.violation().isEmpty();
    }

    /** The same family, with no more faults than the violation needs. */
    private Swarm minimised(long seed) {
        Report first = Seed.run(seed, simOptions.swarm());
        if (first.violation().isEmpty()) {
            return simOptions.swarm();
        }
        EnumSet<Fault> faults = Minimiser.faults(first, simOptions.swarm());
        out.println("needs only: " + faults);
        return simOptions.swarm().allowing(faults);
    }

    private boolean search() throws InterruptedException {
        long began = System.nanoTime();
        List<Report> reports = Search.run(
                simOptions.first(), simOptions.seconds(), simOptions.swarm(), simOptions.goesOn(), this::line);
        out.println(Totals.words(reports, (System.nanoTime() - began) / 1_000_000));
        return reports.stream().allMatch(report -> report.violation().isEmpty());
    }

    private boolean survivesCrash(int servers, int addresses) {
        try {
            LargeCrash crash = LargeCrash.run(servers, addresses, simOptions.first());
            out.printf(
                    Locale.ROOT,
                    "%d servers, %d addresses: a crash moved %d of them, and cost %d messages%n",
                    servers,
                    addresses,
                    crash.moved(),
                    crash.messages());
            return true;
        } catch (Violation violation) {
            out.println("VIOLATED " + abridged(violation));
            return false;
        }
    }

    /** Disturbs a cluster for the wanted number of simulated seconds. */
    private boolean calmsDown(int servers) {
        Storm storm = new Storm(servers, simOptions.first());
        RandomGenerator random = new SplittableRandom(simOptions.first());
        List<Disturbance> kinds = List.of(Disturbance.values());
        long disturbances = simOptions.seconds() / Storm.CYCLE.toSeconds();
        long calm = 0;
        double most = 0;
        for (int number = 1; number <= disturbances; number++) {
            Disturbance kind = kinds.get(random.nextInt(kinds.size()));
            double messages = storm.disturbed(kind);
            most = Math.max(most, messages);
            if (messages <= Storm.CALM) {
                calm++;
            } else {
                out.printf(
                        Locale.ROOT,
                        "not calm after disturbance %d (%s): %.2f times the regular messages%n",
                        number,
                        kind,
                        messages);
            }
        }
        out.printf(
                Locale.ROOT,
                "%d servers, %d s: calm after %d of %d disturbances, at most %.2f times the regular" + " messages%n",
                servers,
                simOptions.seconds(),
                calm,
                disturbances,
                most);
        return calm == disturbances;
    }

    private boolean soak(Duration length) throws InterruptedException {
        Soak soak = new Soak(out, simOptions, this::line);
        return soak.run(length).stream().allMatch(report -> report.violation().isEmpty());
    }

    private static String abridged(Violation violation) {
        String text = String.valueOf(violation.getMessage());
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + " ...";
    }

    private void line(Report report) {
        out.printf(
                Locale.ROOT,
                "seed %d: %d servers (%d do not vote), %d s, %d steps, %d views, %d leaders, trace %016x, %s%s%n",
                report.seed(),
                report.servers(),
                report.nonVoters(),
                report.elapsed().toSeconds(),
                report.steps(),
                report.views(),
                report.leaders(),
                report.hash(),
                report.availability().words(),
                report.violation()
                        .map(it -> String.format(
                                "%n  VIOLATED %s%n  replay: bin/sim --seed %d %s",
                                abridged(it), report.seed(), simOptions.words()))
                        .orElse(""));
    }
}
