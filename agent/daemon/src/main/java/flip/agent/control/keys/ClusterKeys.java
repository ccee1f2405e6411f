package flip.agent.control.keys;

import static flip.agent.os.ShellQuoting.flip;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.agent.api.AdminCommand.AddKey;
import flip.agent.api.AdminCommand.KeyChange;
import flip.agent.api.AdminCommand.RemoveKey;
import flip.agent.api.AdminCommand.UseKey;
import flip.agent.api.ApiJson;
import flip.agent.api.BadRequestException;
import flip.agent.api.EventCode;
import flip.agent.api.KeyReport;
import flip.agent.api.Problem;
import flip.agent.config.json.Json;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problems;
import flip.agent.config.value.Settings;
import flip.agent.config.value.SharedSecrets;
import flip.agent.control.change.PlannedChange;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.net.KeyRing;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.agent.runtime.KeyService;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.placement.DocumentDraft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The keys of this server. The agreed document names the keys of the cluster by their ids. Each server fetches the
 * secrets from the others, and keeps them in {@code data_dir}. Until a command has changed them, the keys of the file
 * count.
 */
public final class ClusterKeys implements KeyService {
    private static final String FILE_NAME = "keys";
    private static final String KEY = "key";
    private static final String WITHOUT = "without";

    private final ClusterAccess cluster;
    private final SideFile file;
    private final KeyExchange exchange;
    private final boolean isTrial;

    /** Secrets that were made here, and are not in force yet. */
    private final List<String> pendingSecrets = new CopyOnWriteArrayList<>();

    /** Secrets in force here, the sealing one first. */
    private volatile List<String> secrets;

    /** Secrets of the configuration file, as it was read last. They count until some are stored. */
    private volatile List<String> configured;

    private volatile boolean isStored;

    /** Why this server lacks a key of the cluster, or has not stored it. */
    private volatile Optional<String> syncFailure = Optional.empty();

    public ClusterKeys(Settings settings, ClusterAccess cluster) {
        this(settings, cluster, KeyExchange.DEFAULT_TIMEOUT);
    }

    public ClusterKeys(Settings settings, ClusterAccess cluster, Duration exchangeTimeout) {
        this.cluster = cluster;
        file = new SideFile(settings.dataDir().resolve(FILE_NAME));
        isTrial = settings.isTrial();
        configured = settings.keys().values();
        secrets = configured;
        exchange = new KeyExchange(settings.self(), cluster, this::secrets, exchangeTimeout);
    }

    /** Reads the keys in {@code data_dir}, if there are any. */
    public void load() throws IOException {
        Optional<String> text = file.read();
        if (text.isEmpty()) {
            return;
        }
        if (file.makePrivate()) {
            Events.of(EventCode.KEYS_EXPOSED)
                    .with("file", file())
                    .publish(
                            "{} now has mode 600. If other users could read it before, replace the cluster keys",
                            file());
        }
        isStored = true;
        secrets = parse(file(), text.get());
    }

    /**
     * Reads the keys that {@code flip key} has put in force, the sealing one first.
     *
     * @return empty if the keys of the configuration file count
     */
    public static Optional<List<String>> stored(Path dataDir) throws IOException {
        Path path = dataDir.resolve(FILE_NAME);
        Optional<String> text = new SideFile(path).read();
        return text.isEmpty() ? Optional.empty() : Optional.of(parse(path, text.get()));
    }

    private static List<String> parse(Path path, String text) throws IOException {
        // The parser's report of an error could quote a key, so it is not passed on.
        List<Json> items = JsonParser.parse(new Problems(path.toString(), text, false))
                .flatMap(it -> it.as(Json.ArrayNode.class))
                .map(Json.ArrayNode::items)
                .orElse(ImmutableList.of());
        List<String> read = items.stream()
                .flatMap(it -> it.scalar().stream())
                .filter(it -> !it.isEmpty())
                .toList();
        if (read.isEmpty() || read.size() != items.size() || read.size() > SharedSecrets.MAX_KEYS) {
            throw new IOException(path + " is not a list of 1 to " + SharedSecrets.MAX_KEYS
                    + " cluster keys: copy it from another server");
        }
        return read;
    }

    @Override
    public KeyRing ring() {
        return KeyRing.of(secrets);
    }

    public List<String> secrets() {
        return secrets;
    }

    public Path file() {
        return file.path().toAbsolutePath();
    }

    /** Reason why this server lacks a key of the cluster, or why a stored key is unsafe. */
    public Optional<Problem> problem() {
        return syncFailure.map(it -> Problem.of(ProblemCode.KEY_MISSING, it)).or(this::weakKey);
    }

    @Override
    public Optional<String> unsafeForNewCluster() {
        return weakKey().map(found -> file() + " contains a cluster key that can be guessed: delete that file");
    }

    /** Finds a weak key in data_dir. The reader of the configuration checks only the keys in that file. */
    private Optional<Problem> weakKey() {
        return secrets.stream()
                .filter(it -> isStored && !isTrial)
                .flatMap(it -> SharedSecrets.weakness(it).map(why -> weak(KeyRing.id(it), why)).stream())
                .findFirst();
    }

    private static Problem weak(String id, String why) {
        return Problem.of(
                        ProblemCode.KEY_WEAK,
                        "the cluster accepts key %s, which %s, and can be guessed".formatted(id, why))
                .withRemedy("Use another key, and run `" + flip(KEY, "remove", id) + "`.");
    }

    /** Notes the keys that the file has now. They count only after a {@link #reload}. */
    public void fileHas(SharedSecrets keys) {
        configured = keys.values();
    }

    /** Uses the keys of a file that was read again, unless {@code flip key} has replaced those of the files. */
    public synchronized void reload(SharedSecrets keys) {
        if (wouldReplace(keys)) {
            use(keys.values());
        }
    }

    /** Returns whether a {@link #reload} with these keys would change those in use. */
    public boolean wouldReplace(SharedSecrets keys) {
        return !isStored && !secrets.equals(keys.values());
    }

    /** Warns if a server with only this file would use other keys than the cluster. */
    public Optional<Problem> warning() {
        boolean fits = secrets.containsAll(configured) && configured.contains(secrets.get(0));
        return Optional.of(Problem.of(
                        ProblemCode.KEY_DRIFT,
                        "the cluster key in the configuration file differs from the one that the"
                                + " cluster uses, so this server could not rejoin if it lost its data_dir"))
                .filter(it -> isStored && !fits);
    }

    @Override
    public Optional<Message.Body> received(ServerId from, Message.Body body) {
        return exchange.received(from, body);
    }

    /** Returns those of the servers whose keys do not pass the test in time, each with the reason. */
    private List<String> lagging(Set<ServerId> servers, Predicate<List<String>> test, String otherwise) {
        Predicate<List<String>> passes = theirs -> theirs != null && test.test(ids(theirs));
        Map<ServerId, List<String>> answers =
                exchange.ask(servers, all -> servers.stream().map(all::get).allMatch(passes));
        return servers.stream()
                .filter(it -> !passes.test(answers.get(it)))
                .map(it -> it + (answers.containsKey(it) ? " " + otherwise : " does not answer"))
                .toList();
    }

    private static List<String> ids(List<String> secrets) {
        return List.copyOf(Lists.transform(secrets, KeyRing::id));
    }

    /** Brings the keys of this server in line with the document. Returns whether they are. */
    public synchronized boolean reconcile(Agreed agreed) {
        List<String> wanted = agreed.clusterSpec().revision().keyIds();
        boolean hasThem = wanted.equals(ids(secrets));
        if (wanted.isEmpty() || (hasThem && isStored && Files.exists(file.path()))) {
            syncFailure = Optional.empty();
            return true;
        }
        if (!agreed.isLeased()) {
            return false; // The document may be old, and the keys a newer copy.
        }
        if (hasThem) {
            // The keys are from the configuration file, or somebody has emptied data_dir. An older
            // configuration file must not bring a removed key back.
            syncFailure = Optional.empty();
            store(secrets);
            return syncFailure.isEmpty();
        }
        Map<String, String> known = new TreeMap<>();
        pendingSecrets.forEach(secret -> known.put(KeyRing.id(secret), secret));
        exchange.ask(agreed.clusterSpec().configuration().roster().ids(), answers -> {
            answers.values().forEach(theirs -> theirs.forEach(secret -> known.putIfAbsent(KeyRing.id(secret), secret)));
            return known.keySet().containsAll(wanted);
        });
        known.remove(KeyRing.id(""));
        List<String> found = wanted.stream()
                .filter(known::containsKey)
                .map(known::get)
                .limit(SharedSecrets.MAX_KEYS)
                .toList();
        syncFailure = found.size() == wanted.size()
                ? Optional.empty()
                : Optional.of("this server lacks the cluster key " + Sets.difference(Set.copyOf(wanted), known.keySet())
                        + ", and no other server has sent it");
        if (known.containsKey(wanted.get(0)) && !found.equals(secrets)) {
            store(found);
        }
        return syncFailure.isEmpty();
    }

    private void store(List<String> found) {
        try {
            file.write(ApiJson.write(found) + "\n");
        } catch (DataDirException e) {
            syncFailure = Optional.of("the cluster keys could not be saved: " + e.getMessage());
            return; // A key that a restart would lose must not count as present.
        }
        isStored = true;
        pendingSecrets.removeAll(found);
        use(found);
    }

    private void use(List<String> found) {
        secrets = found;
        cluster.useKeys(ring());
        Events.of(EventCode.KEYS_CHANGED)
                .publish(
                        "this server encrypts with cluster key {}, and accepts {}",
                        KeyRing.id(found.get(0)),
                        ids(found));
    }

    // The commands.

    private List<String> inForce(Agreed agreed) {
        List<String> named = agreed.clusterSpec().revision().keyIds();
        return named.isEmpty() ? ids(secrets) : named;
    }

    public PlannedChange add(AddKey request, boolean dryRun, Agreed agreed, DocumentDraft draft) {
        String secret = request.secret().isEmpty() ? SharedSecrets.random() : request.secret();
        Optional<String> fault = secret.length() > SharedSecrets.MAX_FILE_BYTES
                ? Optional.of("is too long")
                : SharedSecrets.weakness(secret).map(why -> why + ", and can be guessed");
        if (fault.isPresent()) {
            throw new BadRequestException(
                    "secret", "this key " + fault.get() + ": `flip key generate` makes a good one");
        }
        SharedSecrets.strayCharacter(secret).ifPresent(what -> {
            throw new BadRequestException("secret", "this key " + what + ": remove that character");
        });
        String id = KeyRing.id(secret);
        if (inForce(agreed).contains(id)) {
            return PlannedChange.of(draft, "key " + id + " is already accepted");
        }
        if (inForce(agreed).size() >= SharedSecrets.MAX_KEYS) {
            throw new RefusedChangeException(
                    "a cluster has at most " + SharedSecrets.MAX_KEYS + " keys: remove one first");
        }
        if (!dryRun) {
            pendingSecrets.add(secret); // An earlier one stays: its proposal may still be agreed.
            if (pendingSecrets.size() > SharedSecrets.MAX_KEYS) {
                pendingSecrets.remove(0);
            }
        }
        draft.keys(
                ImmutableList.<String>builder().addAll(inForce(agreed)).add(id).build());
        return PlannedChange.of(draft, "key " + id + " is added")
                .undoneBy(flip(KEY, "remove", id))
                .withHint("Next: `" + flip(KEY, "use", id) + "`");
    }

    public PlannedChange use(UseKey request, Agreed agreed, DocumentDraft draft) {
        List<String> others = new ArrayList<>(inForce(agreed));
        String former = others.get(0);
        String id = removeId(request.key(), others);
        if (!id.equals(former)) {
            requireNoneCutOff(request, agreed, theirs -> theirs.contains(id), "lacks key " + id);
            if (!agreed.clusterSpec().revision().keyIds().isEmpty()) {
                // A server could otherwise switch to the former key late, after its removal.
                requireNoneCutOff(
                        request,
                        agreed,
                        theirs -> theirs.get(0).equals(former),
                        "has not switched to key " + former + " yet");
            }
            draft.keys(ImmutableList.<String>builder().add(id).addAll(others).build());
        }
        PlannedChange change =
                PlannedChange.of(draft, "key " + id + " is in use").undoneBy(flip(KEY, "use", former));
        return id.equals(former) ? change : change.withHint("Next: `" + flip(KEY, "remove", former) + "`");
    }

    public PlannedChange remove(RemoveKey request, Agreed agreed, DocumentDraft draft) {
        List<String> others = new ArrayList<>(inForce(agreed));
        String id = removeId(request.key(), others);
        if (id.equals(inForce(agreed).get(0))) {
            throw new RefusedChangeException(
                    "key " + id + " is in use: first switch to another one with `flip key use`");
        }
        // No server can use a key that this one lacks. Such a key was lost with the one that made
        // it.
        if (ids(secrets).contains(id)) {
            requireNoneCutOff(request, agreed, theirs -> !theirs.get(0).equals(id), "still encrypts with key " + id);
        }
        draft.keys(ImmutableList.copyOf(others));
        String summary = "key " + id + " is removed";
        PlannedChange change = request.without().isEmpty()
                ? PlannedChange.of(draft, summary)
                : PlannedChange.of(draft, summary + ", except on " + String.join(", ", request.without()))
                        .withHint("The removed key still gives access to the cluster through any server that"
                                + " has it: copy " + file()
                                + " there before its next start");
        return change.withHint("Next, on each server: `flip config --save`");
    }

    private static String removeId(String id, List<String> ids) {
        if (!ids.removeIf(id::equals)) { // A hostile document may name it twice.
            // What was written may be a secret, so it is not repeated.
            throw new BadRequestException(KEY, "there is no key with that id; the ids are " + ids);
        }
        return id;
    }

    /** Refuses a step that would cut a server off, unless the operator leaves that out. */
    private void requireNoneCutOff(KeyChange request, Agreed agreed, Predicate<List<String>> test, String otherwise) {
        Set<ServerId> servers = affectedServers(request, agreed);
        int voters = Sets.intersection(agreed.view().voters(), servers).size();
        // With a witness, a voter whose peer is not up has the casting vote already.
        boolean hasCastingVote = agreed.view().hasWitness()
                && voters == 1
                && Sets.difference(agreed.view().voters(), servers).stream().noneMatch(agreed.view()::isUp);
        if (voters < agreed.view().quorum() && !hasCastingVote) {
            throw new RefusedChangeException("no quorum would be left: %d of %d voters, %d needed"
                    .formatted(
                            voters, agreed.view().countVoters(), agreed.view().quorum()));
        }
        List<String> lagging = lagging(servers, test, otherwise);
        if (!lagging.isEmpty()) {
            throw new RefusedChangeException(
                    ("%d of %d servers would be cut off: %s. Start or repair them, or leave each out with"
                                    + " --without ID. A server that is left out then needs a copy of %s")
                            .formatted(lagging.size(), servers.size(), String.join(", ", lagging), file()));
        }
    }

    private Set<ServerId> affectedServers(KeyChange request, Agreed agreed) {
        Set<ServerId> all = agreed.clusterSpec().configuration().roster().ids();
        Set<ServerId> servers = new TreeSet<>(all);
        for (String id : request.without()) {
            if (!all.contains(new ServerId(id))) {
                throw new BadRequestException(WITHOUT, "there is no server " + id + "; the servers are " + all);
            }
            servers.remove(new ServerId(id));
        }
        return servers;
    }

    /** Waits until all servers have the keys of the document. Returns those that do not. */
    public List<String> awaitSpread(KeyChange request, Agreed agreed) {
        return lagging(
                affectedServers(request, agreed),
                agreed.clusterSpec().revision().keyIds()::equals,
                "has not updated its keys yet");
    }

    public KeyReport report(Agreed agreed) {
        Set<ServerId> servers = agreed.clusterSpec().configuration().roster().ids();
        Map<ServerId, List<String>> answers = new TreeMap<>(Maps.transformValues(
                exchange.ask(servers, all -> all.keySet().containsAll(servers)), ClusterKeys::ids));
        List<KeyReport.Key> keys = Stream.concat(
                        inForce(agreed).stream(), answers.values().stream().flatMap(List::stream))
                .distinct()
                .map(id -> new KeyReport.Key(
                        id,
                        names(answers, it -> it.contains(id)),
                        names(answers, it -> it.get(0).equals(id))))
                .toList();
        return new KeyReport(
                keys,
                servers.stream()
                        .filter(it -> !answers.containsKey(it))
                        .map(ServerId::value)
                        .toList());
    }

    private static List<String> names(Map<ServerId, List<String>> answers, Predicate<List<String>> test) {
        return Maps.filterValues(answers, test::test).keySet().stream()
                .map(ServerId::value)
                .toList();
    }
}
