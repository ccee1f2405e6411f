package flip.agent.driver;

import flip.agent.os.Threads;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The watch on a thread of the driver's process, as a process for its supervisor. It has two pipes of its own, so none
 * of its lines can delay the driver's. Java passes only three descriptors to a child. So the helper makes the pipes,
 * and the agent opens them through /proc.
 */
final class EmbeddedWatch extends Process {
    private final Process helper;
    private final OutputStream requests;
    private final InputStream replies;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Opens the pipes with these descriptors of the helper, and starts the watch. */
    EmbeddedWatch(Process helper, int input, int output) throws IOException {
        this.helper = helper;
        String descriptors = "/proc/" + helper.pid() + "/fd/";
        requests = new FileOutputStream(descriptors + input, true);
        try {
            replies = new FileInputStream(descriptors + output);
            requests.write('\n');
        } catch (IOException e) {
            requests.close();
            throw e;
        }
        Threads.onExit(helper, ended::countDown);
    }

    @Override
    public long pid() {
        return helper.pid();
    }

    @Override
    public OutputStream getOutputStream() {
        return requests;
    }

    @Override
    public InputStream getInputStream() {
        return replies;
    }

    /** The watch logs to the driver's standard error. */
    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public int waitFor() throws InterruptedException {
        ended.await();
        return exitValue();
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    @Override
    public int exitValue() {
        if (ended.getCount() > 0) {
            throw new IllegalThreadStateException("the watch still runs");
        }
        return helper.isAlive() ? 1 : helper.exitValue();
    }

    /** Abandons the thread, because it cannot be killed. If it wakes, it finds its input closed. */
    @Override
    public void destroy() {
        ended.countDown();
    }
}
