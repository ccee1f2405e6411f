package flip.agent.script;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ScriptsDirs;
import flip.agent.config.Settings;
import flip.agent.disk.DataDirException;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.Witness;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.Program;
import flip.systems.catalog.SystemSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Programs that this host runs for the cluster. The agreed configuration only chooses among them, because everybody
 * with the key can change that. A program of an earlier file stays offered while the state needs it: its data may have
 * to be released. Thread-safe.
 */
public final class ProgramAllowlist {
    /**
     * What is offered after one reading of the file.
     *
     * @param dirs the folders of scripts, and the programs that the file lists
     * @param paths all absolute paths that are offered
     * @param leftOver those of them that only an earlier file names
     */
    private record Offer(ScriptsDirs dirs, ImmutableSortedSet<String> paths, List<String> leftOver) {}

    private final Path dataDir;
    private volatile Offer offer;
    private Optional<StateFile> note = Optional.empty();

    private ProgramAllowlist(Path dataDir, Offer offer) {
        this.dataDir = dataDir;
        this.offer = offer;
    }

    /**
     * Finds what the file of this host lists or names.
     *
     * @param file systems of that file; empty if it is refused
     */
    public static ProgramAllowlist of(
            ScriptsDirs dirs, Optional<ClusterSpec> file, Path dataDir, ClusterSpecReader reader) {
        return new ProgramAllowlist(dataDir, offer(dirs, file, dataDir, reader));
    }

    private static Offer offer(ScriptsDirs dirs, Optional<ClusterSpec> file, Path dataDir, ClusterSpecReader reader) {
        Set<String> named = file.map(ProgramAllowlist::pathsIn).orElse(Set.of());
        Set<String> paths = stillNeeded(dataDir, reader);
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
        Offer next = offer(dirs, read.specOfFile(), dataDir, new AgreedSpecReader(read.self()));
        if (note.isPresent()) {
            note.get().storePrograms(toLines(next));
        }
        offer = next;
    }

    /** Lines for the note in data_dir: the paths, and each folder of scripts_dir with a final slash. */
    private static Set<String> toLines(Offer offer) {
        Set<String> lines = new LinkedHashSet<>(offer.paths());
        if (offer.dirs().owners().isEmpty()) {
            offer.dirs().folders().forEach(folder -> lines.add(folder + "/"));
        }
        return lines;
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

    private static Set<String> stillNeeded(Path dataDir, ClusterSpecReader reader) {
        Set<String> needed = new TreeSet<>();
        try {
            if (StateFile.isPrivate(dataDir) && StateFile.peek(dataDir) instanceof StateFileContent.Payload payload) {
                PersistentState state = Wire.decodeState(payload.bytes());
                Set<String> texts = new TreeSet<>(List.of(state.configurationText()));
                state.possibleHoldings().parts().forEach(part -> texts.add(part.configurationText()));
                texts.remove("");
                texts.forEach(text -> needed.addAll(pathsIn(reader.read(text))));
                needed.retainAll(StateFile.peekPrograms(dataDir).orElse(Set.of()));
            }
        } catch (DataDirException | WireException | IllegalArgumentException e) {
            needed.clear(); // The code that acts on the state reports the error.
        }
        return needed;
    }

    /** Absolute paths among the scripts, the drivers and the witness of a configuration. */
    public static Set<String> pathsIn(ClusterSpec clusterSpec) {
        Set<String> paths = new TreeSet<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            paths.addAll(spec.toolNames());
            spec.supervision().programs().stream()
                    .filter(it -> it.arguments().isEmpty())
                    .forEach(it -> paths.add(it.name()));
        }
        if (clusterSpec.configuration().witness() instanceof Witness.Store store
                && store.program().size() == 1) {
            paths.addAll(store.program());
        }
        paths.removeIf(name -> !name.startsWith("/") || name.endsWith("/"));
        return paths;
    }

    /** Sentences about programs that only an earlier file names. */
    public List<String> leftOver() {
        return offer.leftOver().stream()
                .map(path -> "the cluster has used "
                        + path
                        + ", which is not listed in \"programs\" on this host. It stays offered")
                .toList();
    }

    /** Tells why programs of the checks, job and hooks of a system cannot be started here. */
    public static List<String> missing(SystemSpec spec, ScriptsDirs dirs) {
        ScriptResolver folders = new ScriptResolver(dirs.folders(), dirs::trusts);
        List<String> reasons = new ArrayList<>();
        for (Program program : spec.supervision().programs()) {
            if (folders.find(program.name()) instanceof ScriptResolver.Found.Missing nothing) {
                reasons.add(nothing.reason());
            }
        }
        return reasons;
    }

    /** The search that finds these programs, and no others. It follows each reload. */
    public ScriptResolver folders() {
        return new ScriptResolver(offer.dirs().folders(), offer.dirs()::trusts, this::offers);
    }
}
