package flip.agent.cli.migrate;

import flip.agent.config.json.JsonParser;
import flip.systems.catalog.ClusterSpec;
import java.util.Locale;

/**
 * The limits on the files that an import reads. They are far beyond real files, and keep the import within the heap of
 * 128 MB and within seconds, although some of its steps compare each item with each other one.
 */
enum Limit {
    LINE_LENGTH(4096, "characters in a line"),
    LEVELS(JsonParser.MAX_LEVELS, "levels of braces"),
    WORDS(50_000, "words"),
    ADDRESSES(ClusterSpec.MAX_DATA, "addresses"),
    INSTANCES(1000, "instances"),
    ROUTES(1000, "routes and rules"),
    /** A route is compared with each address, to find its source. */
    ROUTE_SOURCES(1_000_000, "combinations of an address and a route"),
    TRACKERS(100, "tracked scripts, processes and interfaces in one block"),
    VIPPY_LENGTH(256 * 1024, "characters"),
    /** Each address gets its own copy of vippy's list, and a flip.json cannot have more values. */
    ANNOUNCEMENTS(JsonParser.MAX_VALUES, "combinations of an address and an item of \"notify\"");

    private final int max;
    private final String things;

    Limit(int max, String things) {
        this.max = max;
        this.things = things;
    }

    /**
     * Refuses a count beyond this limit.
     *
     * @param place the file or line, for the message of the {@link IllegalArgumentException}
     */
    void check(long count, String place) {
        if (count > max) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "%s: the import reads at most %,d %s. Import a copy without what flip does not need",
                    place,
                    max,
                    things));
        }
    }
}
