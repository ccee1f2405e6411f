package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.SharedSecrets;
import flip.agent.os.FileAccess;
import flip.agent.os.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the shared secrets: {@code key}, {@code key_file} or {@code keys}. */
final class SecretsReader {
    private static final String REMEDY = "`flip key generate` prints a strong cluster key.";
    private static final String ORDER = "The agent encrypts with the first key, and decrypts with any of them.";

    private final JsonFields file;
    private final Path path;

    /**
     * Makes a reader.
     *
     * @param path of the file, even if it does not exist
     */
    SecretsReader(JsonFields file, Path path) {
        this.file = file;
        this.path = path;
    }

    Optional<SharedSecrets> read() {
        List<String> found =
                Stream.of("key", "key_file", "keys").filter(file::has).toList();
        if (found.isEmpty()) {
            file.require("key", "All servers need the same cluster key. " + REMEDY);
            return Optional.empty();
        }
        if (found.size() > 1) {
            file.refuse(
                    found.get(1),
                    ProblemText.list(found) + " cannot be used together",
                    "Keep one of them. While you replace the cluster key, use \"keys\".");
            return Optional.empty();
        }
        String key = found.get(0);
        checkAccess(path, key, !key.equals("key_file"));
        if (key.equals("key_file")) {
            return file.path(key, FileAccess.folderOf(path)).flatMap(this::fromFile);
        }
        return key.equals("key") ? file.text(key, REMEDY).map(text -> checked(text, file.position(key))) : several();
    }

    /** Reports a file through which other users could learn the key, or choose it. */
    private void checkAccess(Path which, String key, boolean hasKey) {
        FileAccess.of(which)
                .filter(it -> it.isWrittenByOthers() || (hasKey && it.isReadByOthers()))
                .ifPresent(open -> file.problems()
                        .unsafe(
                                file.position(key),
                                "other users can " + (open.isWrittenByOthers() ? "change " : "read the cluster key in ")
                                        + open,
                                "Run `chmod 600 " + ShellQuoting.quoted(which) + "`."));
    }

    private Optional<SharedSecrets> several() {
        ImmutableList<Json> items = file.items("keys", ORDER);
        boolean isList = file.object().find("keys").orElseThrow() instanceof Json.ArrayNode;
        if (isList && (items.isEmpty() || items.size() > SharedSecrets.MAX_KEYS)) {
            file.refuse("keys", "keys must list 1 to " + SharedSecrets.MAX_KEYS + " keys, not " + items.size(), ORDER);
            return Optional.empty();
        }
        Set<String> keys = new LinkedHashSet<>();
        for (Json item : items) {
            if (!(item instanceof Json.TextNode text) || text.value().isEmpty()) {
                file.problems().error(item.position(), "a key must be a string of at least one character", REMEDY);
            } else if (!keys.add(text.value())) {
                file.problems().error(item.position(), "this key is listed twice", "Remove it.");
            } else {
                checked(text.value(), item.position());
            }
        }
        return keys.isEmpty() ? Optional.empty() : Optional.of(new SharedSecrets(ImmutableList.copyOf(keys)));
    }

    private SharedSecrets checked(String key, SourcePosition position) {
        SharedSecrets.weakness(key)
                .ifPresent(why -> file.problems().unsafe(position, "this key " + why + ", and can be guessed", REMEDY));
        return new SharedSecrets(ImmutableList.of(key));
    }

    private void reportStray(Path keyFile, String what) {
        file.problems()
                .unsafe(
                        file.position("key_file"),
                        "the key in " + keyFile + " " + what + ", which makes it a different key",
                        "Remove that character. If a running cluster already uses this key, rotate the key instead"
                                + " (docs/guides/changes.md).");
    }

    private Optional<SharedSecrets> fromFile(Path keyFile) {
        String fault = "is not a file";
        if (!Files.exists(keyFile) || Files.isRegularFile(keyFile)) {
            try {
                String key = SharedSecrets.read(keyFile);
                checkAccess(keyFile, "key_file", true);
                SharedSecrets.strayCharacter(key).ifPresent(what -> reportStray(keyFile, what));
                return Optional.of(checked(key, file.position("key_file")));
            } catch (IOException e) {
                fault = String.valueOf(e.getMessage());
            }
        }
        file.refuse(
                "key_file",
                "the key file " + keyFile + " " + fault,
                "It must contain the cluster key on a single line, and be readable only by the agent's"
                        + " user: `chmod 600 "
                        + ShellQuoting.quoted(keyFile)
                        + "`. "
                        + REMEDY);
        return Optional.empty();
    }
}
