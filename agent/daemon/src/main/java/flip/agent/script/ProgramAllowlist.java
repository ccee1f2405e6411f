package flip.agent.script;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.gson.JsonArray;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.config.value.Settings;
import flip.agent.disk.DataDirException;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Programs that this host runs for the cluster. The agreed configuration only chooses among them, because everybody
 * with the key can change that. Thread-safe.
 *
 * <p>A program with arguments is offered only as a whole command line, which the file of this host must have had.
 * Otherwise whoever has the key could make any program do anything. A job without arguments is such a command line,
 * too, because flip adds none to it. Any other program without arguments gets them from the configuration.
 *
 * <p>A program of an earlier file stays offered while the state needs it. That file may still be in force, or its data
 * may have to be released. A note in data_dir carries that over a restart.
 */
public final class ProgramAllowlist {
    /**
     * Programs that are offered after one reading of the file.
     *
     * @param dirs the folders of scripts, and the programs that the file lists
     * @param paths all absolute paths that are offered
     * @param leftOver those of them that only an earlier file names
     */
    private record Offer(ScriptsDirs dirs, ImmutableSortedSet<String> paths, List<String> leftOver) {}

    /** Programs of earlier files that the state still needs. */
    private record Needed(Set<String> paths, Set<Program> commandLines) {
        static final Needed NONE = new Needed(Set.of(), Set.of());
    }

    /** The configuration file of a server. */
    private record OwnFile(Path path, ServerId self) {}

    private final Path dataDir;
    private final Optional<OwnFile> ownFile;

    /** Offered command lines. Only a restart removes one, because a change to it may be under way. */
    private final Set<Program> commandLines = ConcurrentHashMap.newKeySet();

    private long fileChangedMillis;
    private volatile Offer offer;
    private Optional<StateFile> note = Optional.empty();

    private ProgramAllowlist(
            ScriptsDirs dirs,
            Optional<ClusterSpec> file,
            Path dataDir,
            ClusterSpecReader reader,
            Optional<OwnFile> ownFile) {
        this.dataDir = dataDir;
        this.ownFile = ownFile;
        Needed needed = stillNeeded(dataDir, reader);
        offer = offer(dirs, file, needed.paths());
        commandLines.addAll(needed.commandLines());
    }

    /**
     * Finds the scripts and drivers that the file of this host lists or names.
     *
     * @param file systems of that file; empty if it is refused
     */
    public static ProgramAllowlist of(
            ScriptsDirs dirs, Optional<ClusterSpec> file, Path dataDir, ClusterSpecReader reader) {
        return new ProgramAllowlist(dirs, file, dataDir, reader, Optional.empty());
    }

    /**
     * Finds all that the file of this host offers, also its command lines.
     *
     * @param file source of the settings. It is read again for an unknown command line, because {@code flip apply} may
     *     have run on another server
     */
    public static ProgramAllowlist of(Settings settings, Path file, ClusterSpecReader reader) {
        ProgramAllowlist allowlist = new ProgramAllowlist(
                settings.scriptsDirs(),
                settings.specOfFile(),
                settings.dataDir(),
                reader,
                Optional.of(new OwnFile(file, settings.self())));
        allowlist.addCommandLines(settings);
        return allowlist;
    }

    private void addCommandLines(Settings file) {
        file.programsInFile().stream().filter(ProgramAllowlist::hasArguments).forEach(commandLines::add);
        file.specOfFile().stream().flatMap(ProgramAllowlist::commandLinesIn).forEach(commandLines::add);
    }

    /**
     * Programs that run exactly as they are written. A check or a hook without arguments does not, so it is left out.
     */
    private static Stream<Program> commandLinesIn(ClusterSpec clusterSpec) {
        Stream<Program> jobs = clusterSpec.systems().values().stream()
                .map(it -> it.supervision().job().run());
        return Stream.concat(
                programsIn(clusterSpec).filter(ProgramAllowlist::hasArguments), jobs.filter(ProgramAllowlist::isPath));
    }

    private static boolean hasArguments(Program program) {
        return program.words().size() > 1;
    }

    private static boolean isPath(Program program) {
        return program.words().size() == 1
                && program.name().startsWith("/")
                && !program.name().endsWith("/");
    }

    private static Offer offer(ScriptsDirs dirs, Optional<ClusterSpec> file, Set<String> needed) {
        Set<String> named = file.map(ProgramAllowlist::pathsIn).orElse(Set.of());
        Set<String> paths = new TreeSet<>(needed);
        List<String> leftOver = paths.stream()
                .filter(it -> file.isPresent() && !dirs.offers(it) && !named.contains(it))
                .toList();
        paths.addAll(dirs.programs());
        paths.addAll(named);
        return new Offer(dirs, ImmutableSortedSet.copyOf(paths), leftOver);
    }

    /** Notes the programs in data_dir, now and after each reload. {@code flip release} needs them. */
    public synchronized void storeIn(StateFile file) throws DataDirException {
        note = Optional.of(file);
        file.storePrograms(toLines(offer));
    }

    /**
     * Takes the programs of a file that was read again. The folders of scripts stay until a restart.
     *
     * @throws DataDirException when they cannot be noted. The former programs then stay
     */
    public synchronized void reload(Settings read) throws DataDirException {
        ScriptsDirs dirs = new ScriptsDirs(
                offer.dirs().folders(),
                offer.dirs().owners(),
                read.scriptsDirs().programs());
        Offer next = offer(
                dirs,
                read.specOfFile(),
                stillNeeded(dataDir, new AgreedSpecReader(read.self())).paths());
        addCommandLines(read);
        if (note.isPresent()) {
            note.get().storePrograms(toLines(next));
        }
        offer = next;
    }

    /** Lines for the note in data_dir: the programs, and each folder of scripts_dir with a final slash. */
    private Set<String> toLines(Offer offer) {
        Set<String> lines = new LinkedHashSet<>(offer.paths());
        commandLines.stream().map(ProgramAllowlist::toLine).sorted().forEach(lines::add);
        if (offer.dirs().owners().isEmpty()) {
            offer.dirs().folders().forEach(folder -> lines.add(folder + "/"));
        }
        return lines;
    }

    /** Writes a command line as a JSON array. No path begins with a bracket, so the two cannot be confused. */
    private static String toLine(Program program) {
        JsonArray words = new JsonArray();
        program.words().forEach(words::add);
        return words.toString();
    }

    /**
     * Tells why this host would not run a check, hook or witness. An unknown command line makes this wait for the disk.
     *
     * @param noteFailed takes the error if a new command line cannot be noted. It is offered all the same
     */
    public Optional<String> whyNotOffered(Program program, Consumer<DataDirException> noteFailed) {
        return hasArguments(program)
                ? whyNotOfferedAsWritten(program, noteFailed)
                : folders().whyNotOffered(program.name());
    }

    /** Like {@link #whyNotOffered}, for a program to which flip adds no arguments, such as a job. */
    public Optional<String> whyNotOfferedAsWritten(Program program, Consumer<DataDirException> noteFailed) {
        if (!hasArguments(program) && offers(program.name())) {
            return Optional.empty();
        }
        if (!commandLines.contains(program)) {
            try {
                readFileIfChanged();
            } catch (DataDirException e) {
                noteFailed.accept(e);
            }
        }
        return commandLines.contains(program)
                ? Optional.empty()
                : Optional.of("the server's own configuration file does not list "
                        + ScriptResolver.shown(program.name()) + (hasArguments(program) ? " with these" : " without")
                        + " arguments: copy the current file there");
    }

    /** Like {@link #whyNotOffered}, for a unit or a template. Otherwise the cluster key could stop sshd. */
    public Optional<String> whyUnitIsNotOffered(String unit, Consumer<DataDirException> noteFailed) {
        return whyNotOffered(Program.ofUnit(unit), noteFailed)
                .map(_ -> "the server's own configuration file does not name the unit " + unit
                        + ": copy the current file there");
    }

    /** Returns whether an agent has noted this unit as allowed, for a command that runs without one. */
    public static boolean isUnitNoted(Path dataDir, String unit) {
        try {
            return StateFile.isPrivate(dataDir)
                    && StateFile.peekPrograms(dataDir).orElse(Set.of()).contains(toLine(Program.ofUnit(unit)));
        } catch (DataDirException e) {
            return false; // The caller also asks the file.
        }
    }

    private synchronized void readFileIfChanged() throws DataDirException {
        long before = fileChangedMillis;
        fileChangedMillis = ownFile.map(it -> it.path().toFile().lastModified()).orElse(before);
        if (fileChangedMillis == before) {
            return;
        }
        OwnFile file = ownFile.orElseThrow();
        if (ConfigurationFile.read(
                        file.path(), new LocalIdSource.Named(file.self().value()), false)
                instanceof ReadResult.Accepted read) {
            addCommandLines(read.settings());
            if (note.isPresent()) {
                note.get().storePrograms(toLines(offer));
            }
        }
    }

    /** The {@code programs} of the file, as of the last reload. */
    public Set<String> listed() {
        return offer.dirs().programs();
    }

    /** Returns whether a configuration may name this script or driver. */
    public boolean offers(String name) {
        Offer present = offer;
        return present.dirs().offers(name) || present.paths().contains(name);
    }

    /** The scripts_dir with which the agent ran last. Empty if it had none, or nobody knows. */
    public static Optional<ScriptsDirs> notedDirs(Path dataDir) {
        try {
            ImmutableList<Path> folders = StateFile.peekPrograms(dataDir).orElse(Set.of()).stream()
                    .filter(line -> line.endsWith("/"))
                    .map(Path::of)
                    .collect(ImmutableList.toImmutableList());
            return folders.isEmpty() || !StateFile.isPrivate(dataDir)
                    ? Optional.empty()
                    : Optional.of(new ScriptsDirs(folders, ImmutableSet.of(), ImmutableSet.of()));
        } catch (DataDirException | IllegalArgumentException e) {
            return Optional.empty(); // The caller names the folders that it uses instead.
        }
    }

    /** Returns the programs that both the state and the note have. The note keeps the cluster from adding a program. */
    private static Needed stillNeeded(Path dataDir, ClusterSpecReader reader) {
        try {
            if (!StateFile.isPrivate(dataDir)
                    || !(StateFile.peek(dataDir) instanceof StateFileContent.Payload payload)) {
                return Needed.NONE;
            }
            PersistentState state = Wire.decodeState(payload.bytes());
            Set<String> texts = new TreeSet<>(List.of(state.configurationText()));
            state.possibleHoldings().parts().forEach(part -> texts.add(part.configurationText()));
            texts.remove("");
            Set<String> noted = StateFile.peekPrograms(dataDir).orElse(Set.of());
            List<ClusterSpec> specs = texts.stream().map(reader::read).toList();
            return new Needed(
                    specs.stream()
                            .flatMap(it -> pathsIn(it).stream())
                            .filter(noted::contains)
                            .collect(Collectors.toSet()),
                    specs.stream()
                            .flatMap(ProgramAllowlist::commandLinesIn)
                            // flip 2.0.0 noted a job without arguments only as a path.
                            .filter(it -> noted.contains(toLine(it)) || (isPath(it) && noted.contains(it.name())))
                            .collect(Collectors.toSet()));
        } catch (DataDirException | WireException | IllegalArgumentException e) {
            return Needed.NONE; // The code that acts on the state reports the error.
        }
    }

    /** All programs that a configuration names: scripts, drivers, checks, jobs, hooks and the witness. */
    public static Stream<Program> programsIn(ClusterSpec clusterSpec) {
        return programsIn(clusterSpec, Supervision::programs);
    }

    /** The scripts, the drivers and the witness of a configuration, and these programs of each system. */
    private static Stream<Program> programsIn(ClusterSpec clusterSpec, Function<Supervision, List<Program>> others) {
        List<Program> programs = new ArrayList<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            spec.resourceAgentNames().forEach(name -> programs.add(new Program(ImmutableList.of(name))));
            programs.addAll(others.apply(spec.supervision()));
            spec.unit().map(Program::ofUnit).ifPresent(programs::add);
        }
        if (clusterSpec.configuration().witness() instanceof Witness.Store store) {
            programs.add(new Program(store.program()));
        }
        return programs.stream();
    }

    /** Absolute paths of the programs of a configuration that get their arguments from it. */
    public static Set<String> pathsIn(ClusterSpec clusterSpec) {
        return programsIn(clusterSpec, Supervision::checksAndHooks)
                .filter(ProgramAllowlist::isPath)
                .map(Program::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Sentences about programs that only an earlier file names. */
    public List<String> leftOver() {
        return offer.leftOver().stream()
                .map(path -> "the cluster has used "
                        + path
                        + ", which is not listed in \"programs\" on this host. It is still allowed to run")
                .toList();
    }

    /** The folders of {@link #folders}, which stay the same until a restart. */
    public ScriptsDirs dirs() {
        return offer.dirs();
    }

    /** The search that finds these programs, and no others. It follows each reload. */
    public ScriptResolver folders() {
        return new ScriptResolver(offer.dirs().folders(), offer.dirs()::trusts, this::offers);
    }
}
