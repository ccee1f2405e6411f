package flip.agent.cli.migrate;

/** The importance of a note, highest first. */
enum Rank {
    CHANGED("Behaviour that changes"),
    REVIEW("To check"),
    NOT_NEEDED("Not needed");

    private final String heading;

    Rank(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
