package flip.lab.faults;

import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import java.nio.file.Path;
import java.util.Optional;

/** Steps that a fault needs before flip's agents start. */
interface Preparation {
    /** No preparation: the fault comes from outside. */
    Preparation NONE = new Preparation() {};

    /** Reason why this machine cannot do it; empty if it can. */
    default Optional<String> whyNot() {
        return Optional.empty();
    }

    /** Changes the configuration of the cluster. Files that it names may be written to the folder. */
    default void change(ClusterFile file, Path folder) {}

    /** Shell commands before the agent of that server starts. Only that agent sees their effect. */
    default String shell(Agents agents, String server) {
        return "";
    }
}
