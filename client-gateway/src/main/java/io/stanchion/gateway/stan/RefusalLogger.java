package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Subject;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs refused requests with client ID and channel, with the level and text of nats-streaming-server, because administrators search logs
 * for them. Where that server logs nothing, or omits the client, the text is specific to Stanchion. Payloads are never logged.
 */
final class RefusalLogger {
    private static final Logger log = LoggerFactory.getLogger(RefusalLogger.class);

    /** Shared by all services of a process, because a burst of refusals affects all of them. */
    private static final RateLimitedLogger SHARED = new RateLimitedLogger(log::error);

    private final RateLimitedLogger errors;
    private final String account;

    /** @param account the account of the clients; empty for the home account */
    RefusalLogger(String account) {
        this(SHARED, account);
    }

    RefusalLogger(RateLimitedLogger errors, String account) {
        this.errors = errors;
        this.account = account;
    }

    /** The qualified client ID, as administrators see it. */
    String fullName(String clientId) {
        return new QualifiedName(account, clientId).toString();
    }

    /** @param request null if it could not be read */
    void connect(@Nullable ConnectRequest request, String error) {
        String clientId = request == null ? "" : fullName(request.getClientId());
        switch (error) {
            case StanErrors.INVALID_CONNECT ->
                errors.write(
                        "[Client:?] Invalid conn request: ClientID={}, Inbox={}",
                        clientId,
                        request == null ? "" : request.getHeartbeatInbox());
            case StanErrors.INVALID_CLIENT_ID ->
                errors.write(
                        "[Client:{}] Invalid ClientID, only alphanumeric and `-` or `_` characters allowed", clientId);
            case StanErrors.DUPLICATE_CLIENT -> log.debug("[Client:{}] Connect failed; already connected", clientId);
            default -> errors.write("[Client:{}] Error registering client: {}", clientId, error);
        }
    }

    void publish(String clientId, String guid, String channel, String error) {
        if (error.equals(StanErrors.INVALID_PUBLISH)) {
            errors.write(
                    "Received invalid client publish message clientID:\"{}\" guid:\"{}\" subject:\"{}\"",
                    fullName(clientId),
                    guid,
                    channel);
        } else {
            errors.write(
                    "[Client:{}] Error processing message for subject \"{}\": {}", fullName(clientId), channel, error);
        }
    }

    /**
     * @param request null if it could not be read
     * @param subject the subject to which subscription requests are sent
     */
    void subscribe(@Nullable SubscriptionRequest request, String subject, String error) {
        if (request == null) {
            errors.write("Invalid Subscription request from {}", subject);
            return;
        }
        String clientId = fullName(request.getClientId());
        switch (error) {
            case "stan: clientID missing" -> errors.write("Missing ClientID in subscription request from {}", subject);
            case "stan: invalid ack wait time, should be >= 1s" ->
                invalid("[Client:{}] Invalid AckWait ({})", clientId, request.getAckWaitInSecs(), subject);
            case "stan: invalid MaxInflight, should be >= 1" ->
                invalid("[Client:{}] Invalid MaxInflight ({})", clientId, request.getMaxInFlight(), subject);
            case "stan: invalid start position" ->
                invalid("[Client:{}] Invalid StartPosition ({})", clientId, request.getStartPositionValue(), subject);
            case "stan: invalid subject" ->
                invalid("[Client:{}] Invalid channel \"{}\"", clientId, request.getSubject(), subject);
            case "stan: duplicate durable registration" ->
                errors.write(
                        "[Client:{}] Duplicate durable subscription registration, subject={}, durable={}",
                        clientId,
                        request.getSubject(),
                        request.getDurableName());
            default ->
                errors.write(
                        "[Client:{}] Unable to create subscription on \"{}\": {}",
                        clientId,
                        request.getSubject(),
                        error);
        }
    }

    void durableOfAnotherUser(SubscriptionRequest request, String user) {
        errors.write(
                "[Client:{}] Unable to resume durable \"{}\" on \"{}\": it belongs to another user. To let user \"{}\" take it over,"
                        + " give it permissions { channels { subscribe: ..., client_ids: \"{}\" } }, or $CLIENT_ID.{} in its JWT",
                fullName(request.getClientId()),
                request.getDurableName(),
                request.getSubject(),
                user,
                request.getClientId(),
                request.getClientId());
    }

    private void invalid(String format, String clientId, Object value, String subject) {
        errors.write(format + " in subscription request from {}", clientId, value, subject);
    }

    /**
     * @param request null if it could not be read
     * @param isUnsubscribe whether a durable subscription should be deleted too
     */
    void end(@Nullable UnsubscribeRequest request, boolean isUnsubscribe, String error) {
        String kind = isUnsubscribe ? "unsub" : "sub close";
        if (request == null) {
            errors.write("Invalid {} request", kind);
            return;
        }
        String clientId = fullName(request.getClientId());
        switch (error) {
            case "stan: unknown channel" ->
                errors.write("[Client:{}] {} request for unknown channel {}", clientId, kind, request.getSubject());
            case "stan: invalid subscription" ->
                errors.write(
                        "[Client:{}] {} request for unknown inbox {}, subject={}",
                        clientId,
                        kind,
                        request.getInbox(),
                        request.getSubject());
            case "stan: unknown clientID" ->
                errors.write(
                        "[Client:{}] {} request for unknown client, subject={}", clientId, kind, request.getSubject());
            default ->
                errors.write(
                        "[Client:{}] {} request refused, subject={}: {}", clientId, kind, request.getSubject(), error);
        }
    }

    /** The streaming protocol cannot notify a client that its subscription has ended. */
    void revoked(String clientId, String user, String channel) {
        errors.write(
                "[Client:{}] Subscription closed: user \"{}\" may no longer read channel {}",
                fullName(clientId),
                user,
                channel);
    }

    void longReply(Subject subject, int length, int lengthMax) {
        errors.write(
                "Request to {} ignored: its reply subject has {} bytes, and the limit is {}",
                subject,
                length,
                lengthMax);
    }

    /** An ack has no response, so this line is the only trace of it. */
    void ack(String clientId, String user) {
        errors.write("[Client:{}] Ack refused: user \"{}\" may not act for this client ID", fullName(clientId), user);
    }

    /** @param clientId null if the request could not be read */
    void close(@Nullable String clientId, String error) {
        if (clientId == null) {
            errors.write("Received invalid close request");
        } else if (error.equals("stan: unknown clientID")) {
            errors.write("Unknown client \"{}\" in close request", fullName(clientId));
        } else {
            errors.write("[Client:{}] Close request refused: {}", fullName(clientId), error);
        }
    }
}
