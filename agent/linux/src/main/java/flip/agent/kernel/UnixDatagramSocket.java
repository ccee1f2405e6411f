package flip.agent.kernel;

import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import flip.agent.os.JnaLoader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A connected Unix datagram socket, which the JDK lacks. The first one loads JNA. Not thread-safe. */
public final class UnixDatagramSocket implements Closeable {
    private static final short AF_UNIX = 1;

    private final int descriptor;

    private UnixDatagramSocket(int descriptor) {
        this.descriptor = descriptor;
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
        if (!Platform.isLinux()) {
            throw new IOException("flip can use such a socket only on Linux");
        }
        JnaLoader.load();
        int descriptor = Libc.check("socket", Libc.socket(AF_UNIX, Platform.isMIPS() ? 1 : 2, 0));
        try {
            Libc.check("connect", Libc.connect(descriptor, address, address.length));
            return new UnixDatagramSocket(descriptor);
        } catch (ErrnoException e) {
            Libc.close(descriptor);
            throw e;
        }
    }

    /** Sends one datagram. Blocks while the queue of the receiver is full. */
    public void send(byte[] message) throws IOException {
        Libc.check("send", Libc.sendto(descriptor, message, new NativeLong(message.length), 0, null, 0));
    }

    /** Closes the socket. Call it only once. */
    @Override
    public void close() {
        Libc.close(descriptor);
    }
}
