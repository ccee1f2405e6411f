package flip.membership.protocol;

/**
 * Version and digest, which together name one configuration text.
 *
 * @param version number of the configuration; a higher one replaces a lower one
 * @param digest digest of the text
 */
public record ConfigVersion(long version, long digest) {
    /** Names no configuration. */
    public static final ConfigVersion NONE = new ConfigVersion(0, 0);

    // The generated equals and hashCode of a record are too slow for a call on each message.
    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigVersion that && version == that.version && digest == that.digest;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(version) + Long.hashCode(digest);
    }
}
