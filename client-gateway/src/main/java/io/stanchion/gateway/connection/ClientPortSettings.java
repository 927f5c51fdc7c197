package io.stanchion.gateway.connection;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.wire.ServerInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all clients of one port share: INFO, authentication and TLS. A gateway has a port for plain NATS connections, and
 * optionally ports for WebSockets and MQTT. Thread-safe.
 */
public final class ClientPortSettings {
    private final ConnectionType type;
    private final Collection<Connection> connections;
    private final Supplier<TlsLoader> tlsLoader;
    private final AtomicReference<ServerInfo> info;
    private volatile Authenticator authenticator = Authenticator.OPEN;
    private final AtomicReference<@Nullable ServerTls> tls = new AtomicReference<>();
    private final List<Consumer<Predicate<String>>> loginListeners = new CopyOnWriteArrayList<>();
    private volatile boolean allowsCompression;
    private volatile long pingIntervalMillis;

    /** @param connections the connections of all ports of the gateway */
    ClientPortSettings(
            ConnectionType type, ServerInfo info, Collection<Connection> connections, Supplier<TlsLoader> tlsLoader) {
        this.tlsLoader = tlsLoader;
        this.type = type;
        this.info = new AtomicReference<>(info);
        this.connections = connections;
    }

    ConnectionType type() {
        return type;
    }

    public ServerInfo info() {
        return Objects.requireNonNull(info.get());
    }

    /** Changes INFO, and sends it to all clients that understand an unsolicited INFO. */
    public void update(UnaryOperator<ServerInfo> change) {
        ServerInfo before = info.getAndUpdate(change);
        if (!info().equals(before)) {
            clients().forEach(Connection::onInfoChanged);
        }
    }

    public long clientCount() {
        return clients().count();
    }

    private Stream<Connection> clients() {
        return connections.stream().filter(connection -> connection.port() == this);
    }

    /** Replaces the authenticator. Clients that are no longer authorized are disconnected. */
    public void setAuthenticator(Authenticator changed) {
        if (!authenticator.equals(changed)) {
            authenticator = changed;
            JwtVerifier tokens = changed.jwtVerifier();
            if (tokens != null) {
                tokens.listen(this::renew); // first, so that no change is missed between the two calls
            }
            clients().forEach(Connection::onAuthenticatorChanged);
            loginListeners.forEach(listener -> listener.accept(account -> true));
        }
    }

    /** Rechecks the logins of an account whose permissions may have changed. */
    private void renew(String account) {
        clients().forEach(client -> client.onAccountChanged(account));
        loginListeners.forEach(listener -> listener.accept(account::equals));
    }

    /**
     * For other connections that log in with this port's authenticator. The listener is told the accounts whose logins must be rechecked. It
     * is called on any thread, and must not block.
     */
    public void listenToLogins(Consumer<Predicate<String>> listener) {
        loginListeners.add(listener);
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    /** TLS for new connections; null for none. */
    public void secure(@Nullable ServerTls changed) {
        tls.set(changed);
    }

    /**
     * Reads the files of the current TLS settings again, for new connections. Blocks.
     *
     * @throws IOException if they are unusable; then nothing changes
     */
    public void reloadTls() throws IOException {
        ServerTls current = tls.get();
        if (current != null) {
            // Settings that a reload of the configuration has brought meanwhile take precedence.
            tls.compareAndSet(current, tlsLoader.get().loadIfOn(current.settings(), tlsBlock(), OcspPeerKind.CLIENT));
        }
    }

    /** The {@link ServerTls#expiryWarnings}, and one for a missing staple. */
    public List<String> certificateWarnings(Instant now) {
        ServerTls current = tls.get();
        if (current == null) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>(current.expiryWarnings(tlsBlock(), now));
        if (current.lacksStaple()) {
            warnings.add("a certificate in " + tlsBlock()
                    + ".cert_file has Must-Staple, but ocsp is off, so clients may refuse it; set ocsp: true");
        }
        return warnings;
    }

    private String tlsBlock() {
        return switch (type) {
            case WEBSOCKET, MQTT_WS -> "websocket.tls";
            case MQTT -> "mqtt.tls";
            default -> "tls";
        };
    }

    public @Nullable ServerTls tls() {
        return tls.get();
    }

    /** Whether new connections may send compressed messages, for which each needs an inflater. */
    public void allowCompression(boolean isAllowed) {
        allowsCompression = isAllowed;
    }

    boolean allowsCompression() {
        return allowsCompression;
    }

    /** @param millis 0 for the interval of the gateway */
    public void ping(long millis) {
        pingIntervalMillis = millis;
    }

    long pingIntervalMillis(ConnectionLimits limits) {
        long own = pingIntervalMillis;
        return own == 0 ? limits.pingIntervalMillis() : own;
    }
}
