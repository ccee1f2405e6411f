package flip.lab.run;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Enums;
import com.google.common.base.Joiner;
import flip.lab.sim.Fault;
import flip.lab.sim.Swarm;
import flip.membership.protocol.Roster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Options of {@code bin/sim} and {@code bin/soak}. */
@Command(
        name = "bin/sim",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description = {
            "Runs seed after seed, or replays one in words. bin/soak takes the same options.",
            "bin/sim --replay-dump FILE [--messages] steps through the dump of an agent.",
            "docs/internals/evidence.md explains the outages, their excuses, and the judged time."
        },
        footer = "Exit codes: 0 no violation, 1 a violation, 2 wrong usage.")
final class SimOptions {
    private enum WitnessKind {
        STORE,
        GATEWAY
    }

    private static final int MAX_HOURS = 1000;

    /** Five of the servers vote. */
    private static final int MIN_STORM_SERVERS = 5;

    private static final int MAX_STORM_SERVERS = 500;

    /** Number of timings: interval, time-out, guard, mature, pings. */
    private static final int TIMINGS = 5;

    @Option(names = "--seed", paramLabel = "N", description = "Replays this seed, in words.")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--messages", description = "Also prints each message of a replay.")
    private boolean messages;

    @Option(names = "--minimise", description = "Replays only the faults that the violation needs.")
    private boolean minimise;

    @Option(names = "--first", paramLabel = "N", description = "First seed. Default: 1.")
    private long first = 1;

    @Option(names = "--seconds", paramLabel = "S", description = "Time to simulate. Default: 100000.")
    private long seconds = 100_000;

    @Option(names = "--keep-going", description = "Goes on after a violation.")
    private boolean goesOn;

    @Option(
            names = "--hours",
            paramLabel = "H",
            description = "Runs seeds for this real time, such as 0.5. Minimises each violation.")
    private Optional<Double> hours = Optional.empty();

    @Option(names = "--folder", paramLabel = "DIR", description = "Folder for the traces of --hours.")
    private Path folder = Path.of("soak");

    @Option(
            names = "--storm",
            paramLabel = "SERVERS",
            description = "Disturbs slow servers repeatedly, and checks that they calm down.")
    private Optional<Integer> storm = Optional.empty();

    @Option(
            names = "--crash",
            paramLabel = "N",
            split = ",",
            description = "SERVERS,ADDRESSES: crashes one of so many servers, and counts the messages.")
    private List<Integer> crash = new ArrayList<>();

    @Option(
            names = "--servers",
            paramLabel = "N",
            split = ",",
            description = "Possible numbers of voters. Default: 3,4,5,7.")
    private List<Integer> servers = new ArrayList<>();

    @Option(names = "--non-voters", paramLabel = "N", description = "Most servers that do not vote. Default: 2.")
    private Optional<Integer> nonVoters = Optional.empty();

    @Option(names = "--chaos", paramLabel = "SPANS", description = "Most spans (L + g) with faults.")
    private Optional<Integer> chaos = Optional.empty();

    @Option(
            names = "--timing",
            paramLabel = "N",
            split = ",",
            description = "GOSSIP,TIMEOUT,GUARD,MATURE in milliseconds, then PINGS.")
    private List<Integer> timing = new ArrayList<>();

    @Option(names = "--only", paramLabel = "FAULT", split = ",", description = "Allows only these faults.")
    private List<Fault> only = new ArrayList<>();

    @Option(names = "--without", paramLabel = "FAULT", split = ",", description = "Leaves these faults out.")
    private List<Fault> without = new ArrayList<>();

    @Option(names = "--always", paramLabel = "FAULT", split = ",", description = "Puts these faults into every run.")
    private List<Fault> always = new ArrayList<>();

    @Option(names = "--witness", paramLabel = "KIND", description = "Runs pairs with a witness: store or gateway.")
    private Optional<WitnessKind> witness = Optional.empty();

    @Option(names = "--no-elections", description = "Leaves out elections and their programs.")
    private boolean noElections;

    @Option(names = "--ttl", description = "Checks what the ttl of elections promises, one fault at a time.")
    private boolean ttl;

    @Option(names = "--forecasts", description = "Checks that the forecasts for crashes and orders come true.")
    private boolean forecasts;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    private boolean help;

    /**
     * Parses a command line.
     *
     * @throws ParameterException if an option is wrong
     */
    static SimOptions read(String... arguments) {
        SimOptions options = new SimOptions();
        CommandLine parser = new CommandLine(options).setOverwrittenOptionsAllowed(true);
        parser.registerConverter(Fault.class, name -> constant(Fault.class, name));

        parser.registerConverter(WitnessKind.class, name -> constant(WitnessKind.class, name));
        parser.parseArgs(arguments);
        try {
            options.validate();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(parser, e.getMessage(), e);
        }
        return options;
    }

    /** Accepts {@code lost-disk} for {@code LOST_DISK}. */
    private static <E extends Enum<E>> E constant(Class<E> type, String name) {
        return Enums.getIfPresent(type, name.strip().toUpperCase(Locale.ROOT).replace('-', '_'))
                .toJavaUtil()
                .orElseThrow(() ->
                        new TypeConversionException("there is no " + name + "; there are " + EnumSet.allOf(type)));
    }

    private void validate() {
        hours.ifPresent(it -> checkArgument(
                it > 0 && it <= MAX_HOURS, "--hours is more than 0 and at most %s, not %s", MAX_HOURS, it));
        checkArgument(
                crash.isEmpty()
                        || (crash.size() == 2
                                && crash.get(0) > MIN_STORM_SERVERS
                                && crash.get(0) <= Roster.MAX_SERVERS
                                && crash.get(1) > 0),
                "--crash needs %s to %s servers, a comma, and the number of addresses, not %s",
                MIN_STORM_SERVERS + 1,
                Roster.MAX_SERVERS,
                crash);
        storm.ifPresent(it -> checkArgument(
                it >= MIN_STORM_SERVERS && it <= MAX_STORM_SERVERS,
                "--storm needs %s to %s servers, not %s",
                MIN_STORM_SERVERS,
                MAX_STORM_SERVERS,
                it));
        checkArgument(
                timing.isEmpty() || timing.size() == TIMINGS,
                "--timing needs %s numbers with commas between, not %s",
                TIMINGS,
                Joiner.on(',').join(timing));
        var _ = swarm(); // Refuses timings that do not fit together.
    }

    boolean help() {
        return help;
    }

    Optional<Long> seed() {
        return seed;
    }

    boolean messages() {
        return messages;
    }

    boolean minimise() {
        return minimise;
    }

    long first() {
        return first;
    }

    long seconds() {
        return seconds;
    }

    boolean goesOn() {
        return goesOn;
    }

    Path folder() {
        return folder;
    }

    /** Returns the numbers of servers and addresses for one crash; empty if none is wanted. */
    List<Integer> crash() {
        return crash;
    }

    Optional<Integer> storm() {
        return storm;
    }

    /** Returns the length of a soak. */
    Optional<Duration> length() {
        return hours.map(
                it -> Duration.ofMillis(Math.round(it * Duration.ofHours(1).toMillis())));
    }

    /** Returns the family of runs. */
    Swarm swarm() {
        EnumSet<Fault> allowed = only.isEmpty() ? EnumSet.allOf(Fault.class) : EnumSet.copyOf(only);
        allowed.removeAll(without);
        Swarm swarm = Swarm.ALL.allowing(allowed).always(always.toArray(Fault[]::new));
        if (witness.isPresent()) {
            swarm = witness.get() == WitnessKind.STORE ? swarm.withStore() : swarm.withGateway();
        }
        swarm = nonVoters.map(swarm::nonVoters).orElse(swarm);
        swarm = chaos.map(swarm::chaos).orElse(swarm);
        if (!servers.isEmpty()) {
            swarm = swarm.sizes(servers.toArray(Integer[]::new));
        }
        if (!timing.isEmpty()) {
            swarm = swarm.timings(
                    Swarm.timing(timing.get(0), timing.get(1), timing.get(2), timing.get(3), timing.get(4)));
        }
        if (forecasts) {
            return swarm.withForecasts();
        }
        if (ttl) {
            return swarm.withTtlContract();
        }
        return noElections ? swarm : swarm.withElections();
    }

    /** Returns the options that shape the runs. A replay needs them again. */
    String words() {
        return (format("--servers", servers)
                        + format("--non-voters", nonVoters.stream().toList())
                        + format("--chaos", chaos.stream().toList())
                        + format("--timing", timing)
                        + format("--only", only)
                        + format("--without", without)
                        + format("--always", always)
                        + format("--witness", witness.stream().toList())
                        + (forecasts ? " --forecasts" : "")
                        + (ttl ? " --ttl" : "")
                        + (noElections ? " --no-elections" : ""))
                .strip();
    }

    private static String format(String option, List<?> values) {
        return values.isEmpty() ? "" : " " + option + " " + Joiner.on(',').join(values);
    }
}
