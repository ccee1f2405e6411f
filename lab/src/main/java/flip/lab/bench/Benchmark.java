package flip.lab.bench;

import java.util.List;

/** Part of the bench: one thing that is measured for each contender. It is a section of the page. */
interface Benchmark {
    /** Name on the command line, and heading on the page. */
    String name();

    /** Description for the page: what is done, and what is measured. */
    String about();

    /** Number of runs for each contender. */
    int runs();

    /**
     * Returns whether each run is the first fault of a cluster that has stood for a while. That is what happens to
     * users: a cluster stands for months, and then one server fails.
     */
    default boolean isFirstFault() {
        return false;
    }

    /** Entrants to choose from, in the order of their turns. */
    default List<ContenderSpec> contenderSpecs() {
        return ContenderSpec.ALL;
    }

    /** Makes the table, which says who is compared with whom. */
    default SamplesTable table() {
        return new SamplesTable();
    }

    /** Whether this entrant can be measured. */
    boolean isFor(ContenderSpec contenderSpec);

    /**
     * Does one run with a contender that runs everywhere. It leaves it running, unless another run gets another
     * cluster. Runs are counted from 1.
     */
    List<Samples> run(BenchFixture benchFixture, int number);
}
