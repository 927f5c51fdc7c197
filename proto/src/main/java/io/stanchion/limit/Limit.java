package io.stanchion.limit;

import java.util.Locale;

/** The limits that pause, drop or refuse. The table in {@code deploy/docs/reference/limits.md} describes them, in this order. */
public enum Limit {
    // Connections
    MAX_CONNECTIONS(Action.CLOSES),
    ACCOUNT_CONNECTIONS(Action.CLOSES),
    TLS_CONNECTION_RATE(Action.REFUSES),
    OCSP_REQUESTS(Action.REFUSES),
    WEBSOCKET_UPGRADES(Action.REFUSES),
    ACCOUNT_FETCH(Action.REFUSES),
    ACCOUNT_MEMORY(Action.REFUSES),
    MAX_PAYLOAD(Action.CLOSES),
    MAX_CONTROL_LINE(Action.CLOSES),
    MAX_SUBSCRIPTIONS(Action.REFUSES),
    MAX_PENDING(Action.CLOSES),
    WRITE_DEADLINE(Action.CLOSES),
    BUFFER_MEMORY(Action.CLOSES),
    SUBSCRIPTION_MEMORY(Action.REFUSES),
    REPLY_MEMORY(Action.DROPS),
    FORGOTTEN_REQUESTS(Action.DROPS),
    LARGE_MESSAGE_MEMORY(Action.PAUSES),
    LARGE_MESSAGE_HEAP(Action.DROPS),
    WEBSOCKET_INFLATION(Action.PAUSES),
    MQTT_BUFFER(Action.PAUSES),

    // Routing
    SLOW_SUBSCRIBER(Action.PAUSES),
    DELIVERY_BACKLOG(Action.PAUSES),
    SEND_WINDOW(Action.PAUSES),
    SEND_QUEUE(Action.DROPS),
    FAN_OUT_QUEUE(Action.DROPS),
    IMPORT_FAN_OUT(Action.CLOSES),
    IMPORT_MEMORY(Action.DROPS),
    PENDING_REPLIES(Action.DROPS),
    TRACE_EVENTS(Action.DROPS),
    MALFORMED_SUBJECT(Action.DROPS),
    FORBIDDEN_SUBJECT(Action.DROPS),

    // Links and other nodes
    LOAD_SHEDDING(Action.DROPS),
    LINK_MEMORY(Action.REFUSES),
    LINK_INTEREST_TIME(Action.PAUSES),
    LINK_REQUESTS(Action.REFUSES),
    LINK_REFUSALS(Action.DROPS),
    LINK_MESSAGE_SIZE(Action.DROPS),
    DISCOVERED_SERVERS(Action.REFUSES),
    DIALLING_HUBS(Action.REFUSES),
    PEER_CONNECTIONS(Action.CLOSES),

    // The log and the store
    LOG_QUEUE(Action.PAUSES),
    LOG_OVERLOAD(Action.REFUSES),
    LEADER_WAIT(Action.REFUSES),
    INVALID_COMMAND(Action.REFUSES),
    MARKED_COMMAND(Action.REFUSES),
    APPLY_TIME(Action.PAUSES),
    APPLY_WORK(Action.REFUSES),
    UNAPPLIED_ENTRIES(Action.PAUSES),
    DISK_FREE_MIN(Action.REFUSES),
    MAX_MEMORY(Action.REFUSES),
    PENDING_MEMORY(Action.STOPS),
    SCATTERED_ACKS(Action.DROPS),
    UNCOMMITTED_ACKS(Action.DROPS),

    // NATS Streaming
    MAX_CHANNELS(Action.REFUSES),
    MAX_SUBS(Action.REFUSES),
    MAX_IN_FLIGHT(Action.PAUSES),
    STREAMING_SESSIONS(Action.REFUSES),
    HELD_REQUESTS(Action.REFUSES),
    EXTERNAL_INPUT(Action.DROPS),

    // JetStream
    JETSTREAM_QUOTA(Action.REFUSES),
    STREAM_FULL(Action.REFUSES),
    MAX_ACK_PENDING(Action.PAUSES),
    KEY_LOOK_AHEAD(Action.STOPS),
    JETSTREAM_MEMORY(Action.REFUSES),
    ACK_BACKLOG(Action.PAUSES),
    API_BACKLOG(Action.PAUSES),
    API_COMMANDS(Action.PAUSES),
    QUERY_BACKLOG(Action.PAUSES),
    QUERY_OVERLOAD(Action.REFUSES),
    REQUEST_ORDER(Action.DROPS),
    OPEN_BATCHES(Action.REFUSES),
    LEADER_CALLS(Action.REFUSES),
    LEADER_REPLIES(Action.DROPS),
    REPUBLISH_BACKLOG(Action.DROPS),
    REPUBLISH_CYCLE(Action.DROPS),
    IMPORTED_REPLIES(Action.DROPS),
    REMOTE_ORIGIN_MEMORY(Action.DROPS),
    TERMINATED_ADVISORIES(Action.DROPS),
    AUDIT_SIZE(Action.DROPS),
    DELETED_DETAILS(Action.DROPS),
    PENDING_COUNT(Action.DROPS),

    // Monitoring
    HTTP_CONNECTIONS(Action.CLOSES),
    HTTP_MEMORY(Action.REFUSES),
    HTTP_LOGINS(Action.REFUSES),
    SYSTEM_REQUESTS(Action.DROPS);

    /** What a limit does to the work that exceeds it. */
    public enum Action {
        PAUSES,
        /** Unlike a pause, this may last until an operator acts. */
        STOPS,
        DROPS,
        REFUSES,
        CLOSES
    }

    private final Action action;

    Limit(Action action) {
        this.action = action;
    }

    public Action action() {
        return action;
    }

    /** The name in the metrics, the log and the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
