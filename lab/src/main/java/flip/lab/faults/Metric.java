package flip.lab.faults;

/** Values that are measured in each run. */
enum Metric {
    OUTAGE("no answer", "ms"),
    GIVEN_UP("released after", "ms"),
    REPLACED("replaced after", "ms"),
    PLUMBED("on two, plumbed", "ms"),
    ANSWERING("on two, answering", "ms"),
    SETTLED("at rest after", "ms"),
    RIGHT("client right after", "ms"),
    MOVES("moves", "");

    private final String words;
    private final String unit;

    Metric(String words, String unit) {
        this.words = words;
        this.unit = unit;
    }

    String words() {
        return words;
    }

    String unit() {
        return unit;
    }
}
