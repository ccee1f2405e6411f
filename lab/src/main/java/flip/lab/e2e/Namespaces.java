package flip.lab.e2e;

import java.util.ArrayList;
import java.util.List;

/**
 * Network namespaces of one run. They are removed at the end, and after Ctrl-C. The next run removes what a killed run
 * left.
 */
final class Namespaces implements AutoCloseable {
    private final List<Netns> namespaces = new ArrayList<>();
    private final Thread onShutdown = new Thread(this::remove, "lab-cleanup");
    private final String prefix = NamespaceOwner.self().newPrefix();
    private boolean removed;

    private Namespaces() {}

    static Namespaces open() {
        NamespaceOwner.removeLeftovers();
        Namespaces opened = new Namespaces();
        Runtime.getRuntime().addShutdownHook(opened.onShutdown);
        return opened;
    }

    synchronized Netns create(String name) {
        if (removed) {
            // Ctrl-C has come while the hosts were being built.
            throw new IllegalStateException("the run has ended, so nobody would remove the namespace " + name);
        }
        Netns namespace = Netns.create(prefix + "-" + name);
        namespaces.add(namespace);
        return namespace;
    }

    private synchronized void remove() {
        removed = true;
        namespaces.forEach(Netns::delete);
        namespaces.clear();
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(onShutdown);
        } catch (IllegalStateException e) {
            // The process is ending: the hook runs as well, and finds nothing left to do.
            return;
        }
    }
}
