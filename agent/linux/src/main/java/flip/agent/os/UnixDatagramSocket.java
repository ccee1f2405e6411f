package flip.agent.os;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A connected Unix datagram socket, which the JDK lacks. The first one loads JNA. Not thread-safe. */
public final class UnixDatagramSocket implements Closeable {
    private static final short AF_UNIX = 1;

    /** Functions of the C library. */
    interface Libc extends Library {
        int socket(int domain, int type, int protocol) throws LastErrorException;

        void connect(int socket, byte[] address, int length) throws LastErrorException;

        void send(int socket, byte[] message, NativeLong length, int flags) throws LastErrorException;

        void close(int socket);
    }

    private static @Nullable Libc loaded;

    private final Libc libc;
    private final int descriptor;

    private UnixDatagramSocket(Libc libc) {
        this.libc = libc;
        int datagram = Platform.isMIPS() ? 1 : 2;
        this.descriptor = libc.socket(AF_UNIX, datagram, 0);
    }

    /** Connects to a socket. A name that begins with @ is abstract: see unix(7). */
    public static UnixDatagramSocket connect(Path path) throws IOException {
        byte[] name = path.toString().getBytes(StandardCharsets.UTF_8);
        boolean isAbstract = name.length > 0 && name[0] == '@';
        if (isAbstract) {
            name[0] = 0;
        }
        byte[] address = new byte[Short.BYTES + name.length + (isAbstract ? 0 : 1)];
        ByteBuffer.wrap(address)
                .order(ByteOrder.nativeOrder())
                .putShort(AF_UNIX)
                .put(name);
        UnixDatagramSocket socket = null;
        try {
            socket = new UnixDatagramSocket(libc());
            socket.libc.connect(socket.descriptor, address, address.length);
            return socket;
        } catch (LastErrorException e) {
            if (socket != null) {
                socket.close();
            }
            throw failure(e);
        }
    }

    /** Sends one datagram. Blocks while the queue of the receiver is full. */
    public void send(byte[] message) throws IOException {
        try {
            libc.send(descriptor, message, new NativeLong(message.length), 0);
        } catch (LastErrorException e) {
            throw failure(e);
        }
    }

    /** Closes the socket. Call it only once. */
    @Override
    public void close() {
        libc.close(descriptor);
    }

    private static IOException failure(LastErrorException e) {
        return new IOException(String.valueOf(e.getMessage()).replaceFirst("^\\[\\d+] ", ""), e);
    }

    private static synchronized Libc libc() throws IOException {
        if (loaded == null) {
            JnaLoader.load();
            loaded = Native.load("c", Libc.class);
        }
        return loaded;
    }
}
