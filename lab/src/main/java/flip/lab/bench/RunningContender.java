package flip.lab.bench;

import java.util.List;

/** Contender that runs everywhere, ready for the runs of one part. */
interface RunningContender extends AutoCloseable {
    /** Does one run. Runs are counted from 1. */
    List<Samples> run(int number);

    @Override
    void close();
}
