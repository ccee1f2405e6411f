package flip.membership.protocol;

import com.google.common.base.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * Agreed document, as far as the membership reads it. It has the part of the file that is the same on every server.
 *
 * @param version revision of the document; each change raises it
 * @param digest digest of the text
 * @param quorum Q: number of voters that must agree to a change, at least a majority
 * @param roster all servers
 * @param timing all durations of the protocol
 * @param text at most {@link #MAX_BYTES} bytes, as it is sent to others
 * @param file version and digest of the file's part alone
 * @param witness third vote of two voters
 */
public record ClusterConfig(
        long version,
        long digest,
        int quorum,
        Roster roster,
        Timing timing,
        String text,
        ConfigVersion file,
        Witness witness) {
    /** Longest document, in bytes of UTF-8. It fits one TCP frame. */
    public static final int MAX_BYTES = 1_000_000;

    /** Longest part of a file, in characters. The rest is for homes and orders. */
    public static final int MAX_FILE = 512 * 1024;

    /** Highest version that a message can carry. */
    public static final long MAX_VERSION = Message.MAX_NUMBER;

    public ClusterConfig {
        int voters = roster.voters().size();
        if (version < 0 || version > MAX_VERSION) {
            throw new IllegalArgumentException("version must be 0 to " + MAX_VERSION + ", not " + version);
        }
        int majority = voters / 2 + 1;
        if (quorum < majority || quorum > voters) {
            throw new IllegalArgumentException(
                    "quorum must be %d to %d, a majority of the voters, not %d".formatted(majority, voters, quorum));
        }
        if (!witness.equals(Witness.NONE) && voters != 2) {
            throw new IllegalArgumentException("a witness needs exactly two voters, not " + voters);
        }
        // W2: a server claims after L/2 of silence, which an ordinary pause between two pings must never be.
        if (!witness.equals(Witness.NONE)
                && timing.gossipInterval().multipliedBy(3).compareTo(timing.pingTimeout()) > 0) {
            throw new IllegalArgumentException(
                    "beside a witness, gossip_interval must be at most a third of ping_timeout: %d ms, not %d"
                            .formatted(
                                    timing.pingTimeout().toMillis() / 3,
                                    timing.gossipInterval().toMillis()));
        }
        int longest = file.equals(new ConfigVersion(version, digest)) ? MAX_FILE : MAX_BYTES;
        int length = longest == MAX_BYTES ? Utf8.encodedLength(text) : text.length();
        if (length > longest) {
            throw new IllegalArgumentException(
                    "the cluster's configuration has at most " + longest + " characters, not " + length);
        }
    }

    /** Makes the configuration of a file alone, without a witness. */
    public ClusterConfig(long version, long digest, int quorum, Roster roster, Timing timing, String text) {
        this(version, digest, quorum, roster, timing, text, new ConfigVersion(version, digest), Witness.NONE);
    }

    /**
     * Returns this configuration with a witness.
     *
     * @throws IllegalArgumentException unless there are two voters, and G is at most L/3
     */
    public ClusterConfig with(Witness other) {
        return new ClusterConfig(version, digest, quorum, roster, timing, text, file, other);
    }

    /** Version and digest, which name this configuration. */
    public ConfigVersion configVersion() {
        return new ConfigVersion(version, digest);
    }

    /** Quorum while only {@code voting} of the voters vote, because the other seats are vacant: a majority of those. */
    public int quorumOf(int voting) {
        return voting >= roster.voters().size() ? quorum : voting / 2 + 1;
    }

    /** {@link View#witness} of a generation in which so many voters vote. With a vacant seat it has no witness (W1). */
    public long witnessOf(int voting) {
        if (voting != 2 || witness instanceof Witness.None) {
            return 0;
        }
        // A record's toString is not specified, so it may differ between two versions of Java.
        String words = witness instanceof Witness.Store store
                ? "store\n" + String.join("\n", store.program())
                : "gateway\n" + ((Witness.Gateway) witness).address();
        CRC32 checksum = new CRC32();
        checksum.update(words.getBytes(StandardCharsets.UTF_8));
        return checksum.getValue() + 1;
    }
}
