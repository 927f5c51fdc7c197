package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.flow.LoopAccount;
import io.stanchion.gateway.wire.NatsParser;
import io.stanchion.gateway.wire.NatsWriter;
import io.stanchion.gateway.wire.ServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes of the server's state to one open {@link Connection}: INFO, limits, imports and logins.
 *
 * <p>Owned by the connection's event loop. Methods marked "Any thread" submit their work to that loop.
 */
final class ConnectionUpdater {
    private final Connection connection;
    private final ConnectionName name;
    private final GatewayState gateway;
    private final EventLoopContext loopContext;
    private final ReadThrottle readThrottle;
    private final NatsParser parser;
    private final ClientWriter writer;
    private final SubscriptionTable subscriptions;
    private final ClientLogin login;
    private final ClientAuthorizer authorizer;

    ConnectionUpdater(
            Connection connection,
            ConnectionName name,
            GatewayState gateway,
            ReadThrottle readThrottle,
            NatsParser parser,
            ClientWriter writer,
            SubscriptionTable subscriptions,
            ClientLogin login,
            ClientAuthorizer authorizer) {
        this.connection = connection;
        this.name = name;
        this.gateway = gateway;
        this.loopContext = writer.loopContext();
        this.readThrottle = readThrottle;
        this.parser = parser;
        this.writer = writer;
        this.subscriptions = subscriptions;
        this.login = login;
        this.authorizer = authorizer;
    }

    /** Any thread. */
    void onInfoChanged() {
        loopContext.tryExecute(() -> {
            if (connection.acceptsAsyncInfo()) {
                writeInfo(null);
            }
        });
    }

    /** @param account null, except in the response to CONNECT */
    void writeInfo(@Nullable Account account) {
        ServerInfo.BoundAccount boundAccount = account == null
                ? null
                : new ServerInfo.BoundAccount(
                        account.name(), account.equals(gateway.accounts().system()));
        writer.write(connection.port().info().encode(name.id(), name.ip(), "", payloadLimit(), boundAccount));
    }

    /** Any thread: asks the client in INFO to reconnect to another node. Some client libraries ignore the request. */
    void sendLameDuckInfo() {
        loopContext.tryExecute(() -> {
            if (connection.acceptsAsyncInfo()) {
                ServerInfo info = connection.port().info().asLameDuck();
                writer.write(info.encode(name.id(), name.ip(), "", payloadLimit(), null));
            }
        });
    }

    /** Any thread. */
    void onLimitsChanged() {
        loopContext.tryExecute(this::limitParser);
    }

    void limitParser() {
        parser.limit(gateway.limits().controlLineMaxBytes(), login.isRequired() ? 0 : payloadLimit());
    }

    /** From now on, the connection uses the time of this account. */
    void moveTo(Account account) {
        LoopAccount shares = loopContext.account(account.name());
        readThrottle.moveTo(shares);
        writer.outbound().moveTo(shares);
        subscriptions.moveTo(shares);
    }

    private int payloadLimit() {
        return Math.min(authorizer.account().limits().payloadMaxBytes(), login.payloadMaxBytes());
    }

    /** Any thread: the stream imports of this account have changed. */
    void onImportsChanged(Account account) {
        loopContext.tryExecute(() -> {
            if (!connection.isClosed() && authorizer.account().equals(account)) {
                subscriptions.onImportsChanged(this::logEndedSubscription);
            }
        });
    }

    private void logEndedSubscription(Subject pattern) {
        login.logViolation(
                SubscriptionTable.TOO_MANY,
                "Subject " + NatsWriter.quoted(pattern.toString())
                        + " was unsubscribed, because new imports exceed its share of the memory for subscriptions");
    }

    /** Any thread. */
    void onAuthenticatorChanged() {
        loopContext.tryExecute(this::renewLogin);
    }

    /** Any thread. The event loop checks whether the client is in the account, because a login may be in progress. */
    void onAccountChanged(String account) {
        loopContext.tryExecute(() -> {
            if (connection.isInAccount(account)) {
                renewLogin();
            }
        });
    }

    void renewLogin() {
        if (!connection.isClosed() && login.renew()) {
            subscriptions.onPermissionsChanged();
        }
    }

    /** Any thread. */
    boolean hasWaitingInput() {
        return readThrottle.hasWaitingInput();
    }

    /** Any thread: the node is stopping, so the input waits for no backlog any more. */
    void disableBackpressure() {
        loopContext.tryExecute(readThrottle.job()::disableBackpressure);
    }
}
