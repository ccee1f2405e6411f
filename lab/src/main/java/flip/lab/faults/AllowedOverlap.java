package flip.lab.faults;

/** Time for which a cell allows an address on two servers, and the reason. */
enum AllowedOverlap {
    NOTHING(0, 0, ""),

    /** The driver is dead, so its address stays plumbed. But the kernel does not answer for it. */
    FENCED(
            Double.POSITIVE_INFINITY,
            0,
            "Nobody is left to remove the addresses, so they stay plumbed until the agent runs"
                    + " again. But the kernel lease silences them."),

    /** Both servers are on one segment, so the former owner hears that another one claims the address. */
    UNTIL_YIELD(
            50,
            50,
            "Under `freeze`, the owner keeps its addresses. It releases them when it hears, on"
                    + " the shared segment, that another server claims them."),

    /** Under {@code freeze}, a server that is cut off keeps its addresses. */
    WHILE_CUT_OFF(
            Double.POSITIVE_INFINITY,
            Double.POSITIVE_INFINITY,
            "Under `freeze`, a server that loses its quorum keeps its addresses, and the others"
                    + " take over. So there are two owners until the cut heals."),

    /** Only the agent runs scripts, and it does not run. */
    UNTIL_IT_RUNS(
            Double.POSITIVE_INFINITY,
            Double.POSITIVE_INFINITY,
            "Only the agent runs scripts. What it held stays until it runs again, or until `flip"
                    + " release` is run. A driver closes that hole."),

    /** The guard is long enough only for a {@code down} that works. */
    UNTIL_LOWERED(
            Double.POSITIVE_INFINITY,
            Double.POSITIVE_INFINITY,
            "An address stays until its `down` has succeeded. An owner that is cut off cannot"
                    + " tell the others to wait for that.");

    private final double plumbedMillis;
    private final double answeringMillis;
    private final String why;

    AllowedOverlap(double plumbedMillis, double answeringMillis, String why) {
        this.plumbedMillis = plumbedMillis;
        this.answeringMillis = answeringMillis;
        this.why = why;
    }

    double plumbedMillis() {
        return plumbedMillis;
    }

    double answeringMillis() {
        return answeringMillis;
    }

    /** Explanation for the reader of the page; empty where nothing is allowed. */
    String why() {
        return why;
    }
}
