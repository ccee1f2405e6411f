package flip.membership.protocol;

import com.google.common.base.Utf8;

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
 */
public record ClusterConfig(
        long version, long digest, int quorum, Roster roster, Timing timing, String text, ConfigVersion file) {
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
        int longest = file.equals(new ConfigVersion(version, digest)) ? MAX_FILE : MAX_BYTES;
        int length = longest == MAX_BYTES ? Utf8.encodedLength(text) : text.length();
        if (length > longest) {
            throw new IllegalArgumentException(
                    "the cluster's configuration has at most " + longest + " characters, not " + length);
        }
    }

    /** Makes the configuration of a file alone. */
    public ClusterConfig(long version, long digest, int quorum, Roster roster, Timing timing, String text) {
        this(version, digest, quorum, roster, timing, text, new ConfigVersion(version, digest));
    }

    /** Version and digest, which name this configuration. */
    public ConfigVersion configVersion() {
        return new ConfigVersion(version, digest);
    }

    /** Quorum while only {@code voting} of the voters vote, because the other seats are vacant: a majority of those. */
    public int quorumOf(int voting) {
        return voting >= roster.voters().size() ? quorum : voting / 2 + 1;
    }
}
