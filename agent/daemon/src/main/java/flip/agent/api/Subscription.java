package flip.agent.api;

/** Registration of a listener. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
    /** Removes the listener. */
    @Override
    void close();
}
