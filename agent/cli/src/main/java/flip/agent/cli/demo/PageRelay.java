package flip.agent.cli.demo;

import com.google.common.net.InetAddresses;
import flip.agent.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * One address for the demo's page, whichever servers are broken. It forwards TCP connections from the loopback to one
 * agent. It reads no request, so that agent checks tokens as always.
 */
final class PageRelay implements AutoCloseable {
    /** Each connection takes two threads, and perhaps a process. A browser opens six. */
    private static final int MAX_CONNECTIONS = 32;

    /** Opens connections to the HTTP port of a server. */
    interface Dialer {
        Socket dial(int server) throws IOException;
    }

    private final Dialer dialer;
    private final ServerSocket listener;
    private final Set<Socket> browsers = ConcurrentHashMap.newKeySet();

    /** People mostly break the first server. Then the second sees the exact end of the gap. */
    private volatile int target = DemoConfig.SERVERS.indexOf(DemoConfig.SECOND);

    private boolean isAccepting;

    /** Listens on a free port. Browsers wait there until the first agent answers. */
    PageRelay(Dialer dialer) throws IOException {
        this.dialer = dialer;
        listener = new ServerSocket(0, MAX_CONNECTIONS, InetAddresses.forString(DatagramRelay.AGENTS));
    }

    String url() {
        return "http://" + DatagramRelay.AGENTS + ":" + listener.getLocalPort() + "/";
    }

    /** Turns to another server if that sees more of the cluster. Only one thread may call this. */
    void update(DemoSnapshot snapshot) {
        List<DemoSnapshot.Server> servers = snapshot.servers();
        DemoSnapshot.Server current = servers.get(target);
        if (!current.isOn() || !current.isPlugged()) {
            IntStream.range(0, servers.size())
                    .boxed()
                    .filter(server -> rank(servers.get(server)) > rank(current))
                    .max(Comparator.comparingInt(server -> rank(servers.get(server))))
                    .ifPresent(this::turnTo);
        }
        if (!isAccepting && servers.get(target).report().isPresent()) {
            isAccepting = true;
            Threads.create("flip-demo-page", this::accept).start();
        }
    }

    @Override
    public void close() {
        close(listener);
        browsers.forEach(PageRelay::close);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int rank(DemoSnapshot.Server server) {
        if (server.report().isEmpty()) {
            return 0;
        }
        return server.isPlugged() ? 2 : 1;
    }

    private void turnTo(int server) {
        target = server;
        browsers.forEach(PageRelay::close);
    }

    private void accept() {
        try {
            while (true) {
                Socket browser = listener.accept();
                if (browsers.size() < MAX_CONNECTIONS) {
                    browsers.add(browser);
                    Threads.POOL.execute(() -> forward(browser));
                } else {
                    browser.close();
                }
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void forward(Socket browser) {
        try {
            browser.setTcpNoDelay(true);
            Socket agent = dialer.dial(target);
            agent.setTcpNoDelay(true);
            Threads.POOL.execute(() -> copy(browser, agent));
            copy(agent, browser);
        } catch (IOException e) {
            close(browser); // No agent runs. The page says so, and tries again.
        } finally {
            browsers.remove(browser);
        }
    }

    /** Copies until one side ends. Closing the receiver ends the other direction, too. */
    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            close(from); // A tab was closed, or a server has lost its power.
        } finally {
            close(to);
        }
    }
}
