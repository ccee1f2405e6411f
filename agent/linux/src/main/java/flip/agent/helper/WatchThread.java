package flip.agent.helper;

import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.helper.watch.Watch;
import flip.agent.kernel.Kernel;
import flip.agent.os.Threads;
import java.io.IOException;

/**
 * Runs the watch beside the driver, which saves a JVM. The two share no pipe and no socket. So the watch cannot delay a
 * lease, or pass for a sign of life of the agent. {@code EmbeddedWatch} is the agent's side.
 */
final class WatchThread {
    private WatchThread() {}

    /** Names two pipes to the agent. The watch starts when the agent writes a first byte. */
    static void offer(Kernel kernel, LineChannel agent) throws IOException {
        Kernel.Pipe requests = kernel.pipe();
        Kernel.Pipe replies = kernel.pipe();
        Threads.create("flip-watch", () -> run(kernel, requests, replies)).start();
        agent.send("helper", Integer.toString(requests.writeEnd()), Integer.toString(replies.readEnd()));
    }

    private static void run(Kernel kernel, Kernel.Pipe requests, Kernel.Pipe replies) {
        Log log = Log.toStandardError(kernel, "ip_watch");
        try {
            kernel.read(requests.readEnd());
            // The agent has opened these ends by now. Copies would hide that it is gone.
            kernel.close(requests.writeEnd());
            kernel.close(replies.readEnd());
            new Watch(kernel, log, new LineChannel(kernel, log, requests.readEnd(), replies.writeEnd())).run();
        } catch (IOException | RuntimeException | Error e) { // The agent starts another watch.
            log.warn("has failed: " + e);
        } finally {
            kernel.close(requests.readEnd());
            kernel.close(replies.writeEnd());
        }
    }
}
