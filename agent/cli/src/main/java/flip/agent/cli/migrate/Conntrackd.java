package flip.agent.cli.migrate;

import flip.agent.address.AddressOptions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Recognizes routers that share their connections through conntrackd, which would copy the deletions of a release.
 *
 * <p>keepalived never deletes a connection. Other hosts get flip's default all the same: without it, a former owner
 * goes on serving a port that Docker publishes.
 */
final class Conntrackd {
    private static final String CONFIG_FILE = "/etc/conntrackd/conntrackd.conf";

    /** The file of Debian's package has no such section, and only collects statistics. */
    private static final Pattern SYNC_SECTION = Pattern.compile("(?mi)^\\h*Sync\\s*\\{");

    /** The program, or the notify script that comes with it. */
    private static final Pattern MENTION = Pattern.compile("conntrackd|primary-backup\\.sh");

    private Conntrackd() {}

    /** Keeps the connections through NAT if these lines, or the files of this host, show conntrackd. */
    static void translate(List<Preprocessor.Line> lines, HostFiles files, Translation to) {
        if (lines.stream().anyMatch(it -> MENTION.matcher(it.text()).find())
                || SYNC_SECTION.matcher(files.tryRead(CONFIG_FILE).orElse("")).find()) {
            to.shareConfig(Map.of("connections", AddressOptions.KEEP_NAT));
        }
    }
}
