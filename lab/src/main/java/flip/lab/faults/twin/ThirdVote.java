package flip.lab.faults.twin;

import java.util.Locale;

/** The role of the third host under flip. keepalived makes no use of that host. */
enum ThirdVote {
    ARBITER,
    STORE,
    GATEWAY;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
