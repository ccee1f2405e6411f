package flip.agent.fuzz;

import flip.agent.cli.migrate.ImportFuzz;
import flip.agent.control.command.CommandFuzz;
import flip.agent.disk.PromiseFuzz;
import flip.agent.driver.DriverFuzz;
import flip.agent.election.LinesFuzz;
import flip.agent.election.PacketsFuzz;
import flip.agent.health.CheckFuzz;
import flip.agent.http.AdminFuzz;
import flip.agent.net.SealedFuzz;
import flip.agent.script.OutputFuzz;
import flip.agent.telemetry.FilesFuzz;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Targets of hostile input. {@code bin/fuzz} knows them by these names, in small letters. */
@SuppressWarnings("ImmutableEnumChecker") // Targets keep nothing of their input.
enum Target {
    NODE(NodeFuzz::fuzzerTestOneInput, 100, 500),
    WIRE(WireFuzz::fuzzerTestOneInput, 20_000, 500),
    CONFIGURATION(ConfigurationFuzz::fuzzerTestOneInput, 2_000, 4_000),
    SEALED(SealedFuzz::fuzzerTestOneInput, 2_000, 1_500),
    PROMISE(PromiseFuzz::fuzzerTestOneInput, 20_000, 500),
    ADMIN(AdminFuzz::fuzzerTestOneInput, 1_000, 2_000),
    ORDER(CommandFuzz::fuzzerTestOneInput, 150, 2_000),
    FILES(FilesFuzz::fuzzerTestOneInput, 300, 1_000),
    IMPORT(ImportFuzz::fuzzerTestOneInput, 2_000, 4_000),
    DRIVER(DriverFuzz::fuzzerTestOneInput, 1_000, 2_000),
    OUTPUT(OutputFuzz::fuzzerTestOneInput, 2_000, 2_000),
    CHECK(CheckFuzz::fuzzerTestOneInput, 300, 2_000),
    LINES(LinesFuzz::fuzzerTestOneInput, 2_000, 5_000),
    PACKETS(PacketsFuzz::fuzzerTestOneInput, 2_000, 1_200);

    private static final Path AGENT = Path.of(System.getProperty("flip.repository", "../.."), "agent");

    private final Consumer<byte[]> given;
    private final int tries;
    private final int longest;

    /**
     * Makes a target.
     *
     * @param given takes the input; any exception is a finding
     * @param tries in a run of the tests: some seconds of work
     * @param longest input in bytes
     */
    Target(Consumer<byte[]> given, int tries, int longest) {
        this.given = given;
        this.tries = tries;
        this.longest = longest;
    }

    void isGiven(byte[] input) {
        given.accept(input);
    }

    int tries() {
        return tries;
    }

    int longest() {
        return longest;
    }

    /** Inputs that are kept: one of each kind, and all that ever found a fault. */
    List<Path> corpus() {
        List<Path> all = new ArrayList<>(in("cli/src/test/resources/fuzz/" + name().toLowerCase(Locale.ROOT)));
        if (this == CONFIGURATION) {
            all.addAll(in("daemon/src/test/resources/config/good"));
            all.addAll(in("daemon/src/test/resources/config/bad"));
        }
        return all;
    }

    private static List<Path> in(String folder) {
        try (Stream<Path> files = Files.list(AGENT.resolve(folder))) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
