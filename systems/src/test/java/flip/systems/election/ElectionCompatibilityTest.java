package flip.systems.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.wire.WireException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Holds the packets of elections against those of each release. See compatibility/README.md. */
class ElectionCompatibilityTest {
    private static final Path RELEASES = Path.of(System.getProperty("flip.repository", ".."), "compatibility");
    private static final String FILE = "election-packets.properties";
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final ServerId C = new ServerId("c");

    /** All versions must find the same term and coordinator in a view. So each packet has both. */
    private static final Term TERM = Term.of(new View(
            1,
            2,
            3,
            new ConfigVersion(4, 5),
            Duration.ofSeconds(2),
            2,
            Map.of(
                    A,
                    new ServerState(new Incarnation(6, 7), ServerState.State.DOWN, true),
                    B,
                    new ServerState(new Incarnation(8, 9), ServerState.State.UP, false),
                    C,
                    new ServerState(new Incarnation(10, 11), ServerState.State.UP, true),
                    new ServerId("d"),
                    new ServerState(new Incarnation(12, 13), ServerState.State.UP, true)),
            ImmutableSortedSet.of()));

    private static final Candidacy CANDIDACY = new Candidacy("id", new Peer("www", 99), Duration.ofSeconds(10), -5);

    private static final ImmutableMap<String, Packet> MEANINGS = ImmutableMap.of(
            "claim", packet(new Update.Claim("/db", 3, CANDIDACY, 4, 5, true, Duration.ofMillis(1500), -1)),
            "withdraw", packet(new Update.Withdraw("/db")),
            "reported", packet(new Update.Reported(Optional.of(Duration.ofSeconds(1)))),
            "store",
                    packet(new Update.Store(
                            "/db", Optional.of(new LockRecord(B, 7_000_001, CANDIDACY, true, Duration.ofSeconds(3))))),
            "synced", packet(new Update.Synced(Duration.ofSeconds(4))),
            "deny", packet(new Update.Deny(3)),
            "resign", packet(new Update.Resign("/db", 7_000_001)),
            "grant", packet(new Update.Grant(3, 7_000_001)),
            "announce", packet(new Update.Announce("/db", Optional.of(new Leader("id", "é", B, 7_000_001)))),
            "vacancy-by-a-relay",
                    packet(new Update.Announce("/db", Optional.empty())).via(A));

    @Test
    void eachSampleHasItsMeaningAndIsStillWritten() throws IOException, WireException {
        Set<String> frozen = new HashSet<>();
        try (DirectoryStream<Path> releases =
                Files.newDirectoryStream(RELEASES, it -> Files.exists(it.resolve(FILE)))) {
            for (Path release : releases) {
                Properties samples = new Properties();
                try (Reader text = Files.newBufferedReader(release.resolve(FILE))) {
                    samples.load(text);
                }
                for (String name : samples.stringPropertyNames()) {
                    Packet read = PacketCodec.decode(HexFormat.of().parseHex(samples.getProperty(name)));
                    assertThat(read).as(name).isEqualTo(MEANINGS.get(name));
                    assertThat(hex(read)).as(name).startsWith(samples.getProperty(name));
                    frozen.add(name);
                }
            }
        }

        assertThat(MEANINGS.entrySet())
                .filteredOn(it -> !frozen.contains(it.getKey()))
                .map(it -> it.getKey() + " = " + hex(it.getValue()))
                .as("lines to add to %s in the folder of the coming release", FILE)
                .isEmpty();
    }

    @Test
    void eachKindOfUpdateIsInASample() {
        assertThat(MEANINGS.values())
                .<Class<?>>map(it -> it.updates().get(0).getClass())
                .contains(Update.class.getPermittedSubclasses());
    }

    private static Packet packet(Update update) {
        return new Packet(
                TERM.id(), B, TERM.coordinator().orElseThrow(), Optional.empty(), 1, 2, ImmutableList.of(update));
    }

    private static String hex(Packet packet) {
        return HexFormat.of().formatHex(PacketCodec.encode(packet));
    }
}
