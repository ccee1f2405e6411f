package flip.agent;

import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the agent before its heap is full. With a full heap Java collects garbage for minutes. The agent then neither
 * renews its lease nor releases its data.
 */
final class HeapMonitor {
    /** Part of the heap in use at which the handover begins. */
    private static final double HANDOVER_THRESHOLD = 0.7;

    /** Part at which the process ends at once. Java struggles from 0.9 on. */
    private static final double HALT_THRESHOLD = 0.8;

    /** Waits until the agent has ended, and then runs its arguments. */
    private static final List<String> RUN_AFTER_EXIT = List.of("/bin/sh", "-c", "read -r _; exec \"$@\"", "sh");

    private static final Logger log = LoggerFactory.getLogger(HeapMonitor.class);

    private final ProcessBuilder release;
    private final Runnable leave;
    private volatile boolean ending;

    /**
     * Makes a monitor that waits for {@link #start}.
     *
     * @param release command that releases what the agent leaves, in a process of its own
     * @param leave begins the handover
     */
    HeapMonitor(List<String> release, Runnable leave) {
        List<String> command = new ArrayList<>(RUN_AFTER_EXIT);
        command.addAll(release);
        this.release = ProcessLauncher.helper(command).redirectOutput(ProcessBuilder.Redirect.INHERIT);
        this.release.environment().remove("FLIP_JAVA_OPTIONS"); // They may be why the heap is full.
        this.leave = leave;
    }

    void start() {
        Threads.create("flip-heap", this::watch).start();
    }

    private void watch() {
        try {
            awaitUse(HANDOVER_THRESHOLD);
            handOver();
            awaitUse(HALT_THRESHOLD);
            Runtime.getRuntime().halt(Agent.LEFT_AT_ONCE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitUse(double part) throws InterruptedException {
        while (!isUsed(part)) {
            awaitCollection();
        }
    }

    private static void awaitCollection() throws InterruptedException {
        ReferenceQueue<Object> collected = new ReferenceQueue<>();
        Reference<Object> garbage = new WeakReference<>(new Object(), collected);
        try {
            collected.remove();
        } finally {
            Reference.reachabilityFence(garbage);
        }
    }

    private static boolean isUsed(double part) {
        if (used() < part) {
            return false;
        }
        System.gc(); // Most collections leave old garbage.
        return used() >= part;
    }

    private static double used() {
        Runtime java = Runtime.getRuntime();
        return (double) (java.totalMemory() - java.freeMemory()) / java.maxMemory();
    }

    private void handOver() {
        ending = true;
        leave.run();
        log.error("the agent's memory is nearly full, so it hands everything over and exits");
        try {
            release.start();
        } catch (IOException e) {
            log.error("`flip release` cannot be started: {}", e.getMessage());
        }
    }

    /** Returns the agent's own exit code, unless this monitor has ended it. */
    int exitCode(int ofAgent) {
        return ending ? Agent.LEFT_AT_ONCE : ofAgent;
    }
}
