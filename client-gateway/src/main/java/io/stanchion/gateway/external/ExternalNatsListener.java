package io.stanchion.gateway.external;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.limit.RateLimitedLogger;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the events of the NATS connection and tracks its state. Called on threads of the NATS client. */
final class ExternalNatsListener implements ErrorListener {
    private static final Logger log = LoggerFactory.getLogger(ExternalNatsListener.class);

    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final LimitCounters limitCounters;
    private final java.util.function.Consumer<String> onClosed;

    /** The last error that the server sent. */
    private volatile String refusal = "";

    private volatile String lastProblem = "";
    private volatile long returnedNanos = System.nanoTime() - ExternalNatsConnection.REJOIN_NANOS;
    private volatile boolean closing;
    private volatile boolean wasConnected;
    private volatile boolean away;

    ExternalNatsListener(String name, java.util.function.Consumer<String> onClosed, LimitCounters limitCounters) {
        this.name = name;
        this.onClosed = onClosed;
        this.limitCounters = limitCounters;
    }

    /** The connection name, for monitoring. */
    String name() {
        return name;
    }

    void expectClose() {
        closing = true;
    }

    /** Whether the connection is known to be down, so that the server no longer has this node's subscriptions. */
    boolean isDisconnected() {
        return away;
    }

    /** Time since the last reconnect; very large if the connection was never lost. */
    long nanosSinceReconnect() {
        return System.nanoTime() - returnedNanos;
    }

    /** The last error of the server or the network is closer to the cause than the exception of the client library. */
    String lastProblemOr(@Nullable String otherwise) {
        if (!refusal.isEmpty()) {
            return refusal;
        }
        return lastProblem.isEmpty() ? String.valueOf(otherwise) : lastProblem;
    }

    void onUnsent(Subject subject, Exception reason) {
        warnings.write("STREAM: a message on {} could not be sent: {}", subject, reason.toString());
    }

    void onEvent(Connection connection, Events event) {
        switch (event) {
            case CONNECTED -> wasConnected = true;
            case DISCONNECTED -> onDisconnected();
            case RECONNECTED -> onReconnected(connection);
            case RESUBSCRIBED -> onResubscribed(connection);
            case CLOSED -> onClosed();
            default -> log.debug("STREAM: connection \"{}\": {}", name, event);
        }
    }

    private void onDisconnected() {
        boolean known = away; // each failed reconnect attempt is reported too
        away = true;
        if (!known && wasConnected && !closing) {
            log.warn("STREAM: connection \"{}\" has been disconnected {}", name, lastProblem);
        }
    }

    private void onReconnected(Connection connection) {
        returnedNanos = System.nanoTime();
        lastProblem = "";
        refusal = "";
        String url = connection.getConnectedUrl();
        log.info(
                "STREAM: connection \"{}\" reconnected to NATS Server at \"{}\"",
                name,
                url == null ? "" : ServerUrl.withoutLogins(url));
    }

    /** Only now does the server have this node's subscriptions again; earlier requests get the no-responders status. */
    private void onResubscribed(Connection connection) {
        try {
            connection.flush(FLUSH_TIMEOUT);
            away = false;
            log.debug("STREAM: connection \"{}\" serves again", name);
        } catch (TimeoutException | IllegalStateException e) {
            log.debug("STREAM: connection \"{}\" was lost again immediately", name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onClosed() {
        log.debug("STREAM: connection \"{}\" has been closed", name);
        if (wasConnected && !closing) {
            onClosed.accept(lastProblemOr("closed by the client library"));
        }
    }

    @Override
    public void errorOccurred(Connection connection, String error) {
        refusal = error;
        if (wasConnected && !closing) {
            log.warn("STREAM: error from the NATS server on connection \"{}\": {}", name, error);
        }
    }

    @Override
    public void exceptionOccurred(Connection connection, Exception exception) {
        lastProblem = TlsErrors.of(exception);
        log.debug("STREAM: connection \"{}\"", name, exception);
    }

    @Override
    public void slowConsumerDetected(Connection connection, Consumer consumer) {
        limitCounters.record(
                Limit.EXTERNAL_INPUT,
                "STREAM: requests come faster than they can be stored, connection \"{}\" has to drop some",
                name);
    }
}
