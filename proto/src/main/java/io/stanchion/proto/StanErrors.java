package io.stanchion.proto;

import io.stanchion.proto.command.Refusal;

/**
 * The errors of the streaming protocol, exactly as nats-streaming-server words them: clients compare some of these sentences.
 *
 * <p>The streaming service answers its clients with them. The replicated machine refuses with a {@link Refusal} instead.
 */
public final class StanErrors {
    public static final String INVALID_CONNECT = "stan: invalid connection request";
    public static final String INVALID_CLIENT_ID =
            "stan: invalid clientID: only alphanumeric and `-` or `_` characters allowed";
    public static final String DUPLICATE_CLIENT = "stan: clientID already registered";
    public static final String INVALID_PUBLISH = "stan: invalid publish request";
    public static final String INVALID_SUBSCRIBE = "stan: invalid subscription request";
    public static final String INVALID_UNSUBSCRIBE = "stan: invalid unsubscribe request";
    public static final String INVALID_CLOSE = "stan: invalid close request";
    public static final String REPLACED = "client has been replaced or is no longer registered";

    /** Not a text of nats-streaming-server: there the NATS server drops such requests without a response. */
    public static final String NOT_PERMITTED = "stan: permissions violation for this channel or client ID";

    /** The error text of the client libraries, which check the size themselves when they know the limit. */
    public static final String TOO_LARGE = "nats: maximum payload exceeded";

    public static final String OVERTAKEN =
            "stan: message not stored: the client has reconnected, and its later messages are stored already";

    private StanErrors() {}

    /** Empty if nothing was refused. */
    public static String of(Refusal refusal) {
        return switch (refusal.getCode()) {
            case CLIENT_ID_MISSING -> "stan: clientID missing";
            case UNKNOWN_CLIENT -> "stan: unknown clientID";
            case CLIENT_ID_REGISTERED -> DUPLICATE_CLIENT;
            case NOT_PERMITTED, DURABLE_OF_ANOTHER_USER -> NOT_PERMITTED;
            case SESSION_REPLACED -> REPLACED;
            case IMPORT_AWAITED -> "stan: the server is waiting for an import, and serves no client until it has ended";
            case UNKNOWN_PUBLISHER -> INVALID_PUBLISH;
            case OVERTAKEN -> OVERTAKEN;
            case OFFLOAD_OUTDATED -> "stan: the offloaded block is outdated";
            case MARKED_BY_OPERATOR -> "stan: refused by the operator, because such a request has stopped the server";
            case LINK_REASSIGNED -> "stan: another node serves this link now";
            case INVALID_CHANNEL -> "stan: invalid subject";
            case UNKNOWN_CHANNEL -> "stan: unknown channel";
            case NOT_IN_PARTITION ->
                "stan: the channel is not in this partition; add it to store_limits.channels, or use its partition";
            case TOO_MANY_CHANNELS -> "too many channels";
            case CHANNEL_CASE_CLASH ->
                "rejecting channel " + GoQuote.quote(refusal.getArguments(0)) + " because channel "
                        + GoQuote.quote(refusal.getArguments(1)) + " alreay exists (different cases not allowed)";
            case INVALID_ACK_WAIT -> "stan: invalid ack wait time, should be >= 1s";
            case INVALID_MAX_IN_FLIGHT -> "stan: invalid MaxInflight, should be >= 1";
            case INVALID_START_POSITION -> "stan: invalid start position";
            case INVALID_DURABLE_NAME ->
                "stan: durable name of a durable queue subscriber can't contain the character ':'";
            case DUPLICATE_DURABLE -> "stan: duplicate durable registration";
            case ACK_INBOX_IN_USE -> INVALID_SUBSCRIBE;
            case TOO_MANY_SUBSCRIPTIONS -> "too many subscriptions per channel";
            case UNKNOWN_SUBSCRIPTION -> "stan: invalid subscription";
            case NO_LEADER -> "node is not the leader";
            case OVERLOADED -> "stan: the server is overloaded, try again later";
            case DISK_FULL -> "stan: the disk is nearly full, nothing can be published";
            case DATABASE_COMMIT_UNKNOWN ->
                "stan: the SQL database is unavailable, the message may be stored when it is back";
            case DATABASE_UNAVAILABLE -> "stan: the SQL database is unavailable, nothing can be published";
            case IN_USE ->
                "in use by "
                        + (refusal.getArgumentsCount() == 0
                                ? "JetStream"
                                : String.join(", ", refusal.getArgumentsList()));
            case TOO_LARGE -> TOO_LARGE;
            case INVALID_COMMAND -> "invalid request: " + refusal.getArguments(0);
            case TOO_MANY_SESSIONS -> "stan: too many clients are connected";
            case TOO_MANY_SESSIONS_OF_SOURCE ->
                "stan: the last session slots of the cluster are reserved for others: at least "
                        + refusal.getArguments(0) + " clients come from this address or user; close some of them";
            case MEMORY_LIMIT ->
                "stan: memory limit reached: " + refusal.getArguments(0) + " has used up its share, with "
                        + refusal.getArguments(1) + " of " + refusal.getArguments(2)
                        + " bytes; delete unused durables or channels, or raise streaming.max_memory and the heap";
            case REFUSED_BY_STREAM ->
                "stan: the channel is a part of the JetStream stream " + refusal.getArguments(0) + ": "
                        + refusal.getArguments(1);
            case NONE -> "";
            case UNRECOGNIZED -> "stan: refused for a reason that this version does not know";
        };
    }
}
