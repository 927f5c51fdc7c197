package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.core.trace.TraceEndpoint;
import io.stanchion.gateway.security.User;
import java.time.Instant;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The statistics of one connection, for monitoring. Written by its event loop, without locks; any thread may read them. */
final class ConnectionStats {
    private final ConnectionIdentity connection;
    private final Instant start = Instant.now();
    private final long startNanos;
    private final SingleWriterCounter inMessages = new SingleWriterCounter();
    private final SingleWriterCounter inBytes = new SingleWriterCounter();
    private final SingleWriterCounter outMessages = new SingleWriterCounter();
    private final SingleWriterCounter outBytes = new SingleWriterCounter();
    private final SingleWriterCounter subscriptions = new SingleWriterCounter();
    private volatile ClientInfo clientInfo = new ClientInfo("", "", "");

    private volatile Encryption encryption = new Encryption("", "");

    private record Encryption(String version, String cipherSuite) {}

    private record ClientInfo(String name, String lang, String version) {}

    ConnectionStats(ConnectionIdentity connection, long nowNanos) {
        this.connection = connection;
        this.startNanos = nowNanos;
    }

    void onConnectAccepted(String name, String lang, String version) {
        clientInfo = new ClientInfo(name, lang, version);
    }

    /** Any thread. */
    TraceEndpoint traceEndpoint() {
        return new TraceEndpoint(TraceEndpoint.Kind.CLIENT, connection.id(), clientInfo.name);
    }

    void onSecured(SSLSession session) {
        encryption = new Encryption(session.getProtocol().replace("TLSv", ""), session.getCipherSuite());
    }

    void onReceived(int bytes) {
        inMessages.add(1);
        inBytes.add(bytes);
    }

    void onSent(int messages, int bytes) {
        outMessages.add(messages);
        outBytes.add(bytes);
    }

    void onSubscriptions(int more) {
        subscriptions.add(more);
    }

    /** Any thread. */
    ConnectionStatus status(
            PingTimer pings, long pendingBytes, @Nullable User user, @Nullable Instant stop, String reason) {
        ClientInfo known = clientInfo;
        return new ConnectionStatus(
                connection.id(),
                connection.type(),
                connection.ip(),
                connection.port(),
                start,
                start.plusNanos(pings.lastActivityNanos() - startNanos),
                stop,
                reason,
                pings.roundTripNanos(),
                pendingBytes,
                inMessages.get(),
                outMessages.get(),
                inBytes.get(),
                outBytes.get(),
                subscriptions.get(),
                known.name,
                known.lang,
                known.version,
                user == null ? "" : user.name(),
                user == null ? "" : user.account(),
                encryption.version,
                encryption.cipherSuite);
    }
}
