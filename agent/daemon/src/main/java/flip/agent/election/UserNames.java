package flip.agent.election;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import flip.agent.os.Threads;
import flip.systems.election.Peer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names of the users in the passwd file. A directory server is never asked, because it may hang. Thread-safe. */
final class UserNames {
    private static final Pattern NAME = Pattern.compile("[!-~]{1," + Peer.MAX_USER_BYTES + "}");
    private static final Logger log = LoggerFactory.getLogger(UserNames.class);

    private final Path passwd;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile Map<Long, String> names = Map.of();

    UserNames(Path passwd) {
        this.passwd = passwd;
    }

    /** Returns the name, or else the number. Does not block. The user may be new, so a miss reads the file again. */
    String of(long uid) {
        String name = names.get(uid);
        if (name != null) {
            return name;
        }
        if (!isReading.getAndSet(true)) {
            Threads.reportIfFails(Threads.supplyAsync(this::read).whenComplete((all, failure) -> isReading.set(false)));
        }
        return Long.toString(uid);
    }

    /** Reads the file, and returns the names that count from now on. */
    Map<Long, String> read() {
        Map<Long, String> found = new HashMap<>();
        try {
            for (String line : Files.readAllLines(passwd, StandardCharsets.ISO_8859_1)) {
                List<String> fields = Splitter.on(':').splitToList(line);
                Long uid = fields.size() > 2 ? Longs.tryParse(fields.get(2)) : null;
                if (uid != null && NAME.matcher(fields.get(0)).matches()) {
                    found.putIfAbsent(uid, fields.get(0));
                }
            }
            names = Map.copyOf(found);
        } catch (IOException e) {
            log.debug("the names of users are unknown: {}", e.toString());
        }
        return names;
    }
}
