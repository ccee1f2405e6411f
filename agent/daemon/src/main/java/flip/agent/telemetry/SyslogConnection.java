package flip.agent.telemetry;

import com.google.common.primitives.Bytes;
import flip.agent.config.value.LogSettings;
import flip.agent.kernel.UnixDatagramSocket;
import flip.agent.os.HostNameResolver;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;

/** Connection to a syslog server. Its calls block, and also work on an interrupted thread. */
sealed interface SyslogConnection extends Closeable {
    Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    void send(byte[] message) throws IOException;

    /**
     * Waits for a refusal of what was sent. Syslog has no acknowledgement, so silence is success.
     *
     * @throws IOException when the server has refused
     */
    void awaitRefusal(Duration timeout) throws IOException;

    /** Connects to a host. Each further attempt tries the next of its addresses. */
    static SyslogConnection open(LogSettings.RemoteHost remote, int attempt) throws IOException {
        List<InetAddress> addresses = HostNameResolver.SYSTEM.lookUp(remote.host());
        InetSocketAddress address =
                new InetSocketAddress(addresses.get(Math.floorMod(attempt, addresses.size())), remote.port());
        return switch (remote.protocol()) {
            case UDP -> Udp.open(address);
            case TCP -> Tcp.open(address);
        };
    }

    /** A socket of this host. */
    record Local(UnixDatagramSocket socket) implements SyslogConnection {
        @Override
        public void send(byte[] message) throws IOException {
            socket.send(message);
        }

        @Override
        public void awaitRefusal(Duration timeout) {
            // The kernel refuses at once.
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    /** One message in each datagram (RFC 5426). */
    record Udp(DatagramSocket socket) implements SyslogConnection {
        static Udp open(InetSocketAddress address) throws IOException {
            DatagramSocket socket = new DatagramSocket();
            try {
                socket.connect(address);
                return new Udp(socket);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public void send(byte[] message) throws IOException {
            socket.send(new DatagramPacket(message, message.length));
        }

        @Override
        public void awaitRefusal(Duration timeout) throws IOException {
            socket.setSoTimeout((int) timeout.toMillis());
            try {
                socket.receive(new DatagramPacket(new byte[1], 1));
            } catch (SocketTimeoutException expected) {
                // No ICMP error came.
            }
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    /** One message in each line (RFC 6587, section 3.4.2). */
    record Tcp(Socket socket) implements SyslogConnection {
        static Tcp open(InetSocketAddress address) throws IOException {
            Socket socket = new Socket();
            try {
                socket.setKeepAlive(true);
                socket.connect(address, (int) CONNECT_TIMEOUT.toMillis());
                return new Tcp(socket);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public void send(byte[] message) throws IOException {
            socket.getOutputStream().write(Bytes.concat(message, new byte[] {'\n'}));
        }

        @Override
        public void awaitRefusal(Duration timeout) throws IOException {
            socket.setSoTimeout((int) timeout.toMillis());
            try {
                if (socket.getInputStream().read() < 0) {
                    throw new EOFException("the server has closed the connection");
                }
            } catch (SocketTimeoutException expected) {
                // The connection is still open.
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
