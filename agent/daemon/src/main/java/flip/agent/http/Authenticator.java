package flip.agent.http;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.http.HttpHeaders;
import jdk.net.ExtendedSocketOptions;

/** Identifies the sender of a request, and checks its permission. */
@FunctionalInterface
interface Authenticator {
    /** Only the user of the agent and root can open the socket. The kernel names the user. */
    Authenticator SOCKET = (channel, headers, required) -> {
        var peer = channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED));
        return new Client(peer == null ? "unknown" : peer.user().getName(), Client.Role.ADMIN, Permission.SOCKET);
    };

    /**
     * Identifies a client.
     *
     * @throws HttpException when the client lacks the permission
     */
    Client authenticate(Channel channel, HttpHeaders headers, Permission required);
}
