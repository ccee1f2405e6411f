package flip.agent.cli.migrate;

/** The importance of a note, highest first. */
enum Rank {
    /**
     * Somebody must act before the file is safe to use. Otherwise a failure would move nothing, an address would be
     * missing, or some work of the old program would stop. Only this rank changes the exit code.
     */
    ACTION("To do before you start flip"),
    /** The file is safe as it is. Either flip differs in a detail, or the old program ignored the line, too. */
    INFO("Good to know"),
    /** The line has no purpose in flip. */
    NOT_NEEDED("Not needed");

    private final String heading;

    Rank(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
